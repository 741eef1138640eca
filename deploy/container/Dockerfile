# An image with the daemons, the client and zdfs-kube, from the Debian packages of this tree:
#
#   docker build -f deploy/container/Dockerfile -t zdfs .
#   docker run -v zdfs:/var/lib/zdfs -p 8080:8080 -p 9000:9000 zdfs
FROM debian:bookworm AS build
WORKDIR /zdfs
COPY --from=mambaorg/micromamba /bin/micromamba /usr/local/bin/
COPY deploy/packages.sh deploy/toolchain.sh deploy/
RUN deploy/packages.sh --kube && deploy/toolchain.sh
ENV PATH=/root/.cache/zdfs-toolchain/bin:$PATH
COPY . .
RUN cmake --preset packages && \
    cmake --build --preset packages --target dfsd dfsctl mount.zdfs zdfs-kube && \
    cpack --config build/packages/CPackConfig.cmake -B /packages \
      -D "CPACK_COMPONENTS_ALL=server;client;kube"

FROM debian:bookworm-slim
COPY --from=build /packages/*.deb /tmp/packages/
RUN apt-get update && \
    apt-get install -y --no-install-recommends /tmp/packages/*.deb curl && \
    rm -rf /tmp/packages /var/lib/apt/lists/* && \
    install -d -o zdfs -g zdfs /etc/zdfs/public
COPY deploy/container/first_head.sh /usr/bin/
COPY deploy/container/server_health.sh /usr/bin/
USER zdfs
ENV HOME=/var/lib/zdfs
VOLUME /var/lib/zdfs
EXPOSE 7000-7005 8080 9000
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["server_health.sh"]
ENTRYPOINT ["dfsd"]
CMD ["server", "--data", "/var/lib/zdfs"]
