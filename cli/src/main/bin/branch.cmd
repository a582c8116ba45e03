@rem Short for `cutline branch`.
@"%~dp0cutline.cmd" branch %*
