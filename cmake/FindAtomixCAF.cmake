# Debian's CAF 0.17.6 ships no CMake package: finds its core library as atomix::caf. All names are ours, so that a
# project may use another FindCAF beside this one. ATOMIX_CAF_REFUSAL says why a CAF that is there was not taken.
include(FindPackageHandleStandardArgs)
find_path(ATOMIX_CAF_INCLUDE_DIR caf/all.hpp)
find_library(ATOMIX_CAF_LIBRARY caf_core)

set(ATOMIX_CAF_REMEDY "To use another CAF beside Atomix, build Atomix with -DATOMIX_OWN_CAF=ON.")
set(ATOMIX_CAF_REFUSAL "")
set(ATOMIX_CAF_IS_0_17 FALSE)
if(ATOMIX_CAF_INCLUDE_DIR)
  block(PROPAGATE ATOMIX_CAF_REFUSAL ATOMIX_CAF_IS_0_17)
    # Later versions define their number in a generated header.
    file(GLOB headers "${ATOMIX_CAF_INCLUDE_DIR}/caf/config.hpp" "${ATOMIX_CAF_INCLUDE_DIR}/caf/detail/build_config.hpp")
    set(version "of an unknown version")
    foreach(header IN LISTS headers)
      file(STRINGS "${header}" line REGEX "define +CAF_VERSION +[0-9]+")
      if(line MATCHES "CAF_VERSION +([0-9]+)")
        math(EXPR major "${CMAKE_MATCH_1} / 10000")
        math(EXPR minor "${CMAKE_MATCH_1} / 100 % 100")
        math(EXPR patch "${CMAKE_MATCH_1} % 100")
        set(version ${major}.${minor}.${patch})
      endif()
    endforeach()
    if(version MATCHES "^0\\.17\\.")
      set(ATOMIX_CAF_IS_0_17 TRUE)
    else()
      set(ATOMIX_CAF_REFUSAL "Atomix needs CAF 0.17, but ${ATOMIX_CAF_INCLUDE_DIR} has CAF ${version}. ${ATOMIX_CAF_REMEDY}")
    endif()
  endblock()
endif()

find_package_handle_standard_args(
  AtomixCAF
  REQUIRED_VARS ATOMIX_CAF_LIBRARY ATOMIX_CAF_INCLUDE_DIR ATOMIX_CAF_IS_0_17
  REASON_FAILURE_MESSAGE "${ATOMIX_CAF_REFUSAL} Install libcaf-dev, or set CMAKE_PREFIX_PATH to where CAF 0.17 is.")
mark_as_advanced(ATOMIX_CAF_INCLUDE_DIR ATOMIX_CAF_LIBRARY)
if(ATOMIX_CAF_REFUSAL)
  # The next run searches again.
  unset(ATOMIX_CAF_INCLUDE_DIR CACHE)
  unset(ATOMIX_CAF_LIBRARY CACHE)
endif()

if(AtomixCAF_FOUND AND NOT TARGET atomix::caf)
  find_package(Threads REQUIRED)
  add_library(atomix::caf UNKNOWN IMPORTED GLOBAL)
  set_target_properties(
    atomix::caf PROPERTIES IMPORTED_LOCATION "${ATOMIX_CAF_LIBRARY}"
                           INTERFACE_INCLUDE_DIRECTORIES "${ATOMIX_CAF_INCLUDE_DIR}")
  target_link_libraries(atomix::caf INTERFACE Threads::Threads)
endif()
