# Debian's CAF 0.17.6 ships no CMake package: finds its core library as atomix::caf. All names are ours, so that a
# project may use another FindCAF beside this one.
include(FindPackageHandleStandardArgs)
find_path(ATOMIX_CAF_INCLUDE_DIR caf/all.hpp)
find_library(ATOMIX_CAF_LIBRARY caf_core)
find_package_handle_standard_args(
  AtomixCAF
  REQUIRED_VARS ATOMIX_CAF_LIBRARY ATOMIX_CAF_INCLUDE_DIR
  REASON_FAILURE_MESSAGE "install libcaf-dev, or set CMAKE_PREFIX_PATH to where CAF is")
if(AtomixCAF_FOUND AND NOT TARGET atomix::caf)
  find_package(Threads REQUIRED)
  add_library(atomix::caf UNKNOWN IMPORTED GLOBAL)
  set_target_properties(
    atomix::caf PROPERTIES IMPORTED_LOCATION "${ATOMIX_CAF_LIBRARY}"
                           INTERFACE_INCLUDE_DIRECTORIES "${ATOMIX_CAF_INCLUDE_DIR}")
  target_link_libraries(atomix::caf INTERFACE Threads::Threads)
endif()
mark_as_advanced(ATOMIX_CAF_INCLUDE_DIR ATOMIX_CAF_LIBRARY)
