# Debian packages, made by CPack: atomix-server, atomix-simulator and libatomix-dev. tools/package makes them from a finished build.
# What they have beyond `cmake --install` is in packaging/ and belongs to components of its own.
set(ATOMIX_PACKAGE_CONTACT "Atomix for C++ <packages@atomix.invalid>" CACHE STRING "Maintainer of the packages")
set(ATOMIX_PACKAGE_REVISION 1 CACHE STRING "Debian revision of the packages")

# Debian's hardening: the addresses of library functions are found at start and cannot be changed then.
foreach(program atomix atomix-sim atomix-simulator)
  target_link_options(${program} PRIVATE -Wl,-z,relro,-z,now)
endforeach()

# Debian's libstdc++ is older than the compiler's. So each package, archive and image brings the compiler's runtime.
if(NOT ATOMIX_RUNTIME)
  foreach(name libstdc++.so.6 libgcc_s.so.1)
    execute_process(COMMAND g++ -print-file-name=${name} OUTPUT_VARIABLE path OUTPUT_STRIP_TRAILING_WHITESPACE)
    list(APPEND runtime "${path}")
  endforeach()
  set(ATOMIX_RUNTIME "${runtime}" CACHE STRING "The shared libraries of GCC that packages include")
endif()
set(CPACK_ATOMIX_RUNTIME "${ATOMIX_RUNTIME}")  # for finish.cmake

set(files "${PROJECT_SOURCE_DIR}/packaging")
install(
  CODE "execute_process(
    COMMAND python3 -B \"${files}/reference/write.py\" \"$<TARGET_FILE:atomix>\" \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/share\"
    COMMAND_ERROR_IS_FATAL ANY)"
  COMPONENT service EXCLUDE_FROM_ALL)
install(FILES "${files}/debian/atomix.service" DESTINATION /lib/systemd/system COMPONENT service EXCLUDE_FROM_ALL)
install(FILES "${files}/debian/server.toml" DESTINATION /etc/atomix COMPONENT service EXCLUDE_FROM_ALL)
install(DIRECTORY "${files}/monitoring" DESTINATION share/atomix-server COMPONENT service EXCLUDE_FROM_ALL)
function(atomix_install_copyrights package component)
  install(FILES "${files}/debian/copyright" DESTINATION share/doc/${package} COMPONENT ${component} EXCLUDE_FROM_ALL)
  install(FILES "${files}/debian/gcc-runtime.copyright" DESTINATION share/doc/${package} COMPONENT ${component} EXCLUDE_FROM_ALL)
  # These libraries are compiled into the programs.
  foreach(library IN ITEMS libcli11-dev libtomlplusplus-dev nlohmann-json3-dev ${ARGN})
    install(FILES /usr/share/doc/${library}/copyright DESTINATION share/doc/${package} RENAME ${library}.copyright
            COMPONENT ${component} EXCLUDE_FROM_ALL OPTIONAL)
  endforeach()
endfunction()
atomix_install_copyrights(atomix-server service libasio-dev)
atomix_install_copyrights(atomix-simulator simulator)
# So the commands of the manual work with this package alone. If atomix-server is installed too, its `atomix` counts.
install(CODE "file(CREATE_LINK atomix-simulator \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/bin/atomix\" SYMBOLIC)"
        COMPONENT simulator EXCLUDE_FROM_ALL)
install(DIRECTORY "${PROJECT_SOURCE_DIR}/examples/systems" DESTINATION share/doc/atomix-simulator/examples USE_SOURCE_PERMISSIONS
        COMPONENT simulator EXCLUDE_FROM_ALL)
install(FILES "${files}/debian/copyright" DESTINATION share/doc/libatomix-dev COMPONENT dev_documents
        EXCLUDE_FROM_ALL)
install(DIRECTORY "${PROJECT_SOURCE_DIR}/examples" DESTINATION share/doc/libatomix-dev COMPONENT dev_documents
        EXCLUDE_FROM_ALL)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_CONTACT "${ATOMIX_PACKAGE_CONTACT}")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "")  # each package has its own
set(CPACK_PACKAGE_DIRECTORY "${PROJECT_BINARY_DIR}/packages")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
    OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_STRIP_FILES ON)
set(CPACK_PRE_BUILD_SCRIPTS "${files}/debian/finish.cmake")
set(CPACK_VERBATIM_VARIABLES ON)

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_ALL server service simulator dev dev_documents)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
# Debian has a source and a package `atomix`, a game.
set(CPACK_DEBIAN_PACKAGE_SOURCE atomix-cpp)
set(CPACK_DEBIAN_PACKAGE_VERSION "${PROJECT_VERSION}")
set(CPACK_DEBIAN_PACKAGE_RELEASE "${ATOMIX_PACKAGE_REVISION}")
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_RUN_PACKAGE_NAME atomix-server)
set(CPACK_DEBIAN_RUN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_RUN_PACKAGE_DEPENDS adduser)
set(CPACK_DEBIAN_RUN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_RUN_PACKAGE_REPLACES atomix-simulator)  # only its link /usr/bin/atomix
# The simulator loads these libraries only when it runs guests. Debian 13 has renamed two of them.
if(ATOMIX_HAS_GUESTS)
  set(CPACK_DEBIAN_RUN_PACKAGE_RECOMMENDS "libarchive13t64 | libarchive13, libdw1t64 | libdw1, ${ATOMIX_ZYDIS_PACKAGE}")
  set(CPACK_DEBIAN_SIMULATE_PACKAGE_DEPENDS "${CPACK_DEBIAN_RUN_PACKAGE_RECOMMENDS}")
endif()
set(CPACK_DEBIAN_RUN_DESCRIPTION
    "fault-tolerant coordination: server and command line
Locks, elections, groups, maps, queues, messages and other resources that
survive the failure of servers: a cluster of members keeps them consistent
with the Raft protocol.
.
This package contains the server with its systemd unit, the command line
atomix, and a simulator that tests clusters under faults.")
set(CPACK_DEBIAN_RUN_PACKAGE_CONTROL_EXTRA
    "${files}/debian/conffiles;${files}/debian/preinst;${files}/debian/postinst;${files}/debian/postrm;${files}/debian/prerm")

set(CPACK_DEBIAN_SIMULATE_PACKAGE_NAME atomix-simulator)
set(CPACK_DEBIAN_SIMULATE_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_SIMULATE_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_SIMULATE_DESCRIPTION
    "deterministic fault simulator for unmodified programs
Runs the programs of a distributed system under crashes, power cuts and
network faults. A seed decides each run, so every failure can be replayed
and shrunk. It also checks histories, such as those of Jepsen.")

set(CPACK_DEBIAN_BUILD_PACKAGE_NAME libatomix-dev)
set(CPACK_DEBIAN_BUILD_PACKAGE_SECTION libdevel)
# Static libraries are linked against the versions that they were compiled with: Debian 12 and 13 differ in Abseil.
set(abseil libabsl-dev)
if(absl_VERSION MATCHES "^[0-9]+")
  math(EXPR next "${CMAKE_MATCH_0} + 1")
  set(abseil "libabsl-dev (>= ${CMAKE_MATCH_0}), libabsl-dev (<< ${next})")
endif()
set(parser libhttp-parser-dev)
if(TARGET PkgConfig::ATOMIX_LLHTTP)
  set(parser libllhttp-dev)
endif()
set(CPACK_DEBIAN_BUILD_PACKAGE_DEPENDS
    "${abseil}, libasio-dev, libcaf-dev (>= 0.17), libcaf-dev (<< 0.18), \
libicu-dev, libisal-dev, libnghttp2-dev, ${parser}, libprotobuf-dev (>= 3.21), libprotobuf-dev (<< 3.22), libssl-dev (>= 3)")
set(CPACK_DEBIAN_BUILD_PACKAGE_RECOMMENDS protobuf-compiler)
set(CPACK_DEBIAN_BUILD_PACKAGE_SUGGESTS "atomix-server, librapidcheck-dev")
set(CPACK_DEBIAN_BUILD_DESCRIPTION
    "fault-tolerant coordination: libraries for C++
Headers, static libraries and the CMake package for programs that use an
Atomix cluster, or are members of one, and for their tests in a simulated
world: find_package(atomix). They need GCC 16 and CMake 4.4.")

include(CPack)
cpack_add_component_group(run)
cpack_add_component_group(simulate)
cpack_add_component_group(build)
cpack_add_component(server GROUP run)
cpack_add_component(service GROUP run)
cpack_add_component(simulator GROUP simulate)
cpack_add_component(dev GROUP build)
cpack_add_component(dev_documents GROUP build)
