# CPack runs this on the folders that are about to become packages. Times are those of SOURCE_DATE_EPOCH.
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
file(GLOB documents "${CPACK_TEMPORARY_DIRECTORY}/*/usr/share/doc/*")
foreach(folder IN LISTS documents)
  configure_file("${CMAKE_CURRENT_LIST_DIR}/changelog" "${folder}/changelog.Debian" @ONLY)
  execute_process(COMMAND gzip -9n "${folder}/changelog.Debian" COMMAND_ERROR_IS_FATAL ANY)
endforeach()

# CPack strips programs, but not archives, which need their symbols: only what debuggers read goes.
file(GLOB libraries "${CPACK_TEMPORARY_DIRECTORY}/*/usr/lib/atomix/*.a")
execute_process(COMMAND strip --strip-debug --remove-section=.comment --enable-deterministic-archives ${libraries}
                COMMAND_ERROR_IS_FATAL ANY)
file(GLOB programs "${CPACK_TEMPORARY_DIRECTORY}/*/usr/bin/*")
execute_process(COMMAND strip --remove-section=.comment ${programs} COMMAND_ERROR_IS_FATAL ANY)

# Each package has its own copy of the compiler's runtime, so that either can be removed.
foreach(package IN ITEMS run/usr/lib/atomix-server simulate/usr/lib/atomix-simulator)
  set(folder "${CPACK_TEMPORARY_DIRECTORY}/${package}")
  file(MAKE_DIRECTORY "${folder}")
  file(CHMOD "${folder}/.." "${folder}" PERMISSIONS ${CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS})
  foreach(library IN LISTS CPACK_ATOMIX_RUNTIME)
    cmake_path(GET library FILENAME name)
    execute_process(COMMAND strip --strip-unneeded -o "${folder}/${name}" "${library}" COMMAND_ERROR_IS_FATAL ANY)
    file(CHMOD "${folder}/${name}" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
  endforeach()
  cmake_path(GET folder FILENAME name)
  file(GLOB programs "${folder}/../../bin/*")
  # Unlike RUNPATH, RPATH also counts for the libraries' own needs.
  execute_process(COMMAND patchelf --force-rpath --set-rpath "$ORIGIN/../lib/${name}" ${programs} COMMAND_ERROR_IS_FATAL ANY)
endforeach()
