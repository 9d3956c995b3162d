# Warnings, sanitizers, compiler cache and linker, as one interface target `atomix_options`. In somebody else's project
# all of that is theirs to choose.
add_library(atomix_options INTERFACE)

if(ATOMIX_SANITIZER)
  set(ATOMIX_SANITIZER_FLAGS -fsanitize=${ATOMIX_SANITIZER})
  add_compile_options(${ATOMIX_SANITIZER_FLAGS} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${ATOMIX_SANITIZER})
endif()

# Profile-guided optimisation and line coverage, g++ only: see tools/dev/build_for_campaigns and tools/dev/sim_coverage.
if(ATOMIX_PROFILE STREQUAL "record")
  add_compile_options(-fprofile-generate -fprofile-update=single)
  add_link_options(-fprofile-generate)
elseif(ATOMIX_PROFILE STREQUAL "use")
  # What was not seen to run is compiled as ever, not for size.
  add_compile_options(-fprofile-use -fprofile-partial-training -fno-plt -Wno-missing-profile)
elseif(ATOMIX_PROFILE STREQUAL "lines")
  # Counters for the product's own functions only, wherever their templates are instantiated. Tests have threads.
  add_compile_options(--coverage -fprofile-update=atomic
                      "-fprofile-filter-files=/raft/\;/net/\;/resources/\;/actors/\;/server/etcd/\;/server/http/"
                      "-fprofile-exclude-files=/sim/service/resources/\;\\.pb\\.")
  add_link_options(--coverage)
endif()

if(NOT PROJECT_IS_TOP_LEVEL)
  include(AtomixSubproject)
  return()
endif()

target_compile_options(
  atomix_options
  INTERFACE -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast
            -Wnon-virtual-dtor -Woverloaded-virtual -Wimplicit-fallthrough -Wformat=2 -Werror)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # g++ reports null pointers inside inlined library code (std::set, Asio) that are not there.
  target_compile_options(atomix_options INTERFACE -Wnull-dereference)
endif()

include("${CMAKE_CURRENT_LIST_DIR}/AtomixLauncher.cmake")
find_program(ATOMIX_MOLD mold)
if(ATOMIX_MOLD AND NOT CMAKE_CROSSCOMPILING)
  add_link_options(-fuse-ld=mold)
endif()
