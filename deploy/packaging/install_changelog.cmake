# Writes the changelog that Debian demands of `package`. SOURCE_DATE_EPOCH sets its date.
cmake_policy(VERSION 4.4)
set(path $ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}/share/doc/${package}/changelog)
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
file(WRITE ${path} "${package} (${version}) unstable; urgency=medium

  * Release ${version}. Before an upgrade, read
    manual/deploy/manual/operate/upgrading.md in
    /usr/share/doc/zdfs-server or /usr/share/doc/zdfs-client.

 -- ${maintainer}  ${date}
")
execute_process(COMMAND gzip --best --no-name --force ${path} COMMAND_ERROR_IS_FATAL ANY)
file(CHMOD ${path}.gz PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
