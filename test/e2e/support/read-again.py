"""Reads an object until it has the text `new`, and prints when each read began and what it got. Arguments: the pool and the object."""

import sys
import time

import rados

cluster = rados.Rados(conffile="/etc/ceph/ceph.conf")
cluster.connect()
pool = cluster.open_ioctx(sys.argv[1])
text = ""
while text != "new":
    began = time.time()
    text = pool.read(sys.argv[2]).decode()
    print(began, text, flush=True)
    time.sleep(0.2)
