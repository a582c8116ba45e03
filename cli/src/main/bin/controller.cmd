@rem Short for `cutline controller`.
@"%~dp0cutline.cmd" controller %*
