# ATOMIX_OWN_CAF: builds CAF 0.17.6 from its source archive as the library atomix_caf. In it and in all of our sources,
# the namespace caf is called atomix_caf, so a program may have any other CAF too. Users see none of its headers.
set(ATOMIX_CAF_ARCHIVE "https://github.com/actor-framework/actor-framework/archive/0.17.6.tar.gz"
    CACHE STRING "URL or absolute path of CAF 0.17.6's source archive, such as Debian's actor-framework_0.17.6.orig.tar.gz")

include(FetchContent)
# SOURCE_SUBDIR names a folder without a CMakeLists.txt: CAF's own would set flags and targets for the whole build.
FetchContent_Declare(
  atomix_caf URL "${ATOMIX_CAF_ARCHIVE}" SOURCE_SUBDIR cmake DOWNLOAD_EXTRACT_TIMESTAMP OFF
  URL_HASH SHA256=e2bf5bd243f08bb7d8adde197cfe3e6d71314ed3378fe0692f8932f4c3b3928c)
FetchContent_MakeAvailable(atomix_caf)

block()
  set(CAF_LOG_LEVEL QUIET)
  configure_file("${atomix_caf_SOURCE_DIR}/cmake/build_config.hpp.in" "${atomix_caf_BINARY_DIR}/caf/detail/build_config.hpp" @ONLY)
  # Some headers lack <cstdint>, which new standard libraries no longer include by chance.
  file(GLOB_RECURSE headers "${atomix_caf_SOURCE_DIR}/libcaf_core/caf/*.hpp")
  foreach(header IN LISTS headers)
    file(READ "${header}" text)
    if(text MATCHES "int[0-9]+_t" AND NOT text MATCHES "<cstdint>")
      string(REPLACE "#pragma once" "#pragma once\n#include <cstdint>" text "${text}")
      file(WRITE "${header}" "${text}")
    endif()
  endforeach()
endblock()

# For the whole project, so that these headers come before those of any other CAF, and match the precompiled ones.
include_directories(BEFORE SYSTEM "${atomix_caf_BINARY_DIR}" "${atomix_caf_SOURCE_DIR}/libcaf_core")
add_compile_definitions(caf=atomix_caf)

file(GLOB_RECURSE sources "${atomix_caf_SOURCE_DIR}/libcaf_core/src/*.cpp")
add_library(atomix_caf STATIC EXCLUDE_FROM_ALL ${sources})
target_compile_options(atomix_caf PRIVATE -w)
target_link_libraries(atomix_caf PUBLIC Threads::Threads)
target_precompile_headers(atomix_caf PRIVATE <caf/all.hpp>)
set_property(GLOBAL APPEND PROPERTY ATOMIX_LIBRARIES atomix_caf)
set(ATOMIX_CAF atomix_caf)
