# Stand-alone Asio (headers only) as atomix::asio.
include(FindPackageHandleStandardArgs)
find_path(ATOMIX_ASIO_INCLUDE_DIR asio.hpp)
if(EXISTS "${ATOMIX_ASIO_INCLUDE_DIR}/asio/version.hpp")
  file(STRINGS "${ATOMIX_ASIO_INCLUDE_DIR}/asio/version.hpp" AtomixAsio_VERSION REGEX "define ASIO_VERSION ")
  string(REGEX MATCH "[0-9]+\\.[0-9.]+" AtomixAsio_VERSION "${AtomixAsio_VERSION}")
endif()
find_package_handle_standard_args(
  AtomixAsio
  REQUIRED_VARS ATOMIX_ASIO_INCLUDE_DIR
  REASON_FAILURE_MESSAGE "install libasio-dev, or set CMAKE_PREFIX_PATH to where Asio is")
if(AtomixAsio_FOUND AND NOT TARGET atomix::asio)
  find_package(Threads REQUIRED)
  add_library(atomix::asio INTERFACE IMPORTED)
  set_target_properties(
    atomix::asio PROPERTIES INTERFACE_INCLUDE_DIRECTORIES "${ATOMIX_ASIO_INCLUDE_DIR}"
                            INTERFACE_COMPILE_DEFINITIONS "ASIO_STANDALONE;ASIO_NO_DEPRECATED")
  target_link_libraries(atomix::asio INTERFACE Threads::Threads)
endif()
mark_as_advanced(ATOMIX_ASIO_INCLUDE_DIR)
