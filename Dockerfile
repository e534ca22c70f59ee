# The operator's image: Ceph's own, for librados and the command line tools, with Node and the bundled operator on top.
# It uses no feature of BuildKit, because some distributions ship Docker without it.
FROM node:26-bookworm-slim AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
COPY tools/node tools/node
RUN npm ci --ignore-scripts
COPY . .
# what `jackdaw version` prints, for sources that are no clone
ARG JACKDAW_COMMIT
# not `npm run build`, which takes the Node in node_modules: the SBOM must name the Node that the image gets
RUN node tools/build.mjs --image && rm -f dist/*.map dist/chunks/*.map \
 && cp --parents node_modules/koffi/package.json node_modules/koffi/index.cjs node_modules/koffi/src/koffi/index.cjs \
      node_modules/koffi/src/koffi/src/static.cjs node_modules/@koromix/*/package.json node_modules/@koromix/*/index.js \
      node_modules/@koromix/*/linux_*/koffi.node node_modules/koffi/LICENSE.txt dist/ \
 && cp -L /usr/lib/*-linux-gnu/libatomic.so.1 / \
 && cat /usr/share/doc/gcc-*-base/copyright >>dist/licenses.txt \
 && chmod 755 image/rook image/toolbox.sh

FROM quay.io/ceph/ceph:v20.2.6
COPY --from=build /usr/local/bin/node /usr/local/bin/node
# Node needs libatomic, which Ceph's image may lack
COPY --from=build /libatomic.so.1 /usr/local/lib/
RUN echo /usr/local/lib >/etc/ld.so.conf.d/node.conf && ldconfig
COPY --from=build /src/image/rook /src/image/toolbox.sh /usr/local/bin/
COPY --from=build /src/dist /app
# If Ceph's image lacks compiled Python, a Pod with a read-only root would compile the same modules for each command
RUN python3 -m compileall -q -x '/(site-packages|dist-packages|tests?)/' "$(python3 -c 'import sysconfig; print(sysconfig.get_path("stdlib"))')"
RUN echo 'rook:x:2016:2016:Ceph operator:/var/lib/rook:/sbin/nologin' >>/etc/passwd \
 && echo 'rook:x:2016:' >>/etc/group \
 && install -d -o 2016 -g 2016 /etc/ceph /var/lib/rook
# With MALLOC_*, glibc keeps one arena, and gives freed memory back to the kernel early.
# The test cluster's image and the benchmarks read ENV and ENTRYPOINT, so each stays on one line.
ENV HOME=/var/lib/rook NODE_ENV=production UV_THREADPOOL_SIZE=128 MALLOC_ARENA_MAX=1 MALLOC_TRIM_THRESHOLD_=65536 MALLOC_MMAP_THRESHOLD_=32768 MALLOC_TOP_PAD_=0
USER 2016:2016
# The build fails here if this Node cannot call this librados through koffi
RUN node -e 'const create = require("/app/node_modules/koffi").load("librados.so.2").func("int rados_create(_Out_ void **, const char *)"); \
  require("node:assert").equal(create([null], "admin"), 0)'
# V8 keeps its heap small, and compiles to machine code only the functions that run often
ENTRYPOINT ["/usr/local/bin/node", "--max-semi-space-size=2", "--no-sparkplug", "--heap-growing-percent=50", "/app/main.mjs"]
