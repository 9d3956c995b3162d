# What `cmake --install` puts in place: the program, headers, static libraries, and the package that
# `find_package(atomix)` finds. Two components: `server` (programs) and `dev` (everything to build with).
include(CMakePackageConfigHelpers)

set(ATOMIX_INSTALL_PACKAGE "${CMAKE_INSTALL_LIBDIR}/cmake/atomix")

install(DIRECTORY "${ATOMIX_INCLUDE_DIR}/atomix" DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT dev)

install(DIRECTORY "${PROJECT_SOURCE_DIR}/examples/plans" DESTINATION "${CMAKE_INSTALL_DATADIR}/atomix" COMPONENT server)

get_property(ATOMIX_EXPORTED GLOBAL PROPERTY ATOMIX_LIBRARIES)
# The disk of tests of the log. Its twin of the simulator is a part of atomix::testing.
list(REMOVE_ITEM ATOMIX_EXPORTED atomix_disk)
get_property(ATOMIX_SIMULATED GLOBAL PROPERTY ATOMIX_SIMULATION_LIBRARIES)
list(APPEND ATOMIX_EXPORTED ${ATOMIX_SIMULATED} ${ATOMIX_PUBLIC_TARGETS})
foreach(library IN LISTS ATOMIX_EXPORTED)
  atomix_show_headers(${library} INSTALL_INTERFACE "${CMAKE_INSTALL_INCLUDEDIR}")
endforeach()
install(TARGETS ${ATOMIX_EXPORTED} EXPORT atomix ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}/atomix" COMPONENT dev)
install(EXPORT atomix NAMESPACE atomix:: DESTINATION "${ATOMIX_INSTALL_PACKAGE}" FILE atomixTargets.cmake COMPONENT dev)

configure_package_config_file("${PROJECT_SOURCE_DIR}/cmake/atomixConfig.cmake.in"
                              "${PROJECT_BINARY_DIR}/atomixConfig.cmake"
                              INSTALL_DESTINATION "${ATOMIX_INSTALL_PACKAGE}")
# The version in find_package is a minimum. A release breaks few programs, and the change log has the upgrade steps.
write_basic_package_version_file("${PROJECT_BINARY_DIR}/atomixConfigVersion.cmake" COMPATIBILITY AnyNewerVersion)
install(
  FILES "${PROJECT_BINARY_DIR}/atomixConfig.cmake"
        "${PROJECT_BINARY_DIR}/atomixConfigVersion.cmake"
        "${PROJECT_SOURCE_DIR}/cmake/FindAtomixAsio.cmake"
        "${PROJECT_SOURCE_DIR}/cmake/FindAtomixCAF.cmake"
        "${PROJECT_SOURCE_DIR}/cmake/FindAtomixISAL.cmake"
  DESTINATION "${ATOMIX_INSTALL_PACKAGE}"
  COMPONENT dev)

if(ATOMIX_OWN_CAF)
  install(FILES "${atomix_caf_SOURCE_DIR}/LICENSE" DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/atomix" RENAME LICENSE.CAF COMPONENT dev)
endif()

include(AtomixPkgConfig)
