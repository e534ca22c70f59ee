# Kernel names of block devices that are never opened: those for which the kernel is the client of a storage service, because a reader
# blocks until that service answers, and those that are never disks. Both Python and bash read this file. (A LUN that the kernel presents as
# a disk counts as a disk.)
NEVER_OPENED="rbd nbd rnbd drbd ublkb zram ram sr fd"
