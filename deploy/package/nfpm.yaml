# build.sh runs nfpm in the folder that stage.sh filled.
name: mirrornet
arch: ${PACKAGE_ARCH}
version: ${PACKAGE_VERSION}
version_schema: none
section: httpd
priority: optional
maintainer: ${PACKAGE_MAINTAINER}
license: Apache-2.0
description: |-
  mirror network for the Ensembl REST API
  The origin serves the API from Ensembl's databases. Edges cache its responses,
  send clients to the nearest region, and take over when a region fails.
depends: [passwd]
recommends: [ca-certificates, logrotate]
suggests: [memcached]
contents:
  - {src: bin, dst: /usr/bin, type: tree}
  - {src: lib, dst: /usr/lib, type: tree}
  - {src: share, dst: /usr/share, type: tree}
  - {src: etc/mirrornet/*, dst: /etc/mirrornet/, type: config|noreplace}
  - {src: etc/logrotate.d/mirrornet, dst: /etc/logrotate.d/mirrornet, type: config|noreplace}
scripts:
  postinstall: debian/postinst
  preremove: debian/prerm
  postremove: debian/postrm
