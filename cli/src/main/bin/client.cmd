@rem Short for `cutline client`.
@"%~dp0cutline.cmd" client %*
