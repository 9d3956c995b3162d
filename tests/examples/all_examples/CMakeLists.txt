# Every project that uses the installed package, in one build. Each one finds the package itself, as it does alone.
# FROM_DOCUMENTS is the folder with the projects that installed_test.py copies from the manual. It also sets a launcher.
cmake_minimum_required(VERSION 4.4)
project(all_examples LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(examples "${PROJECT_SOURCE_DIR}/../../../examples")

find_program(CCACHE ccache)
if(CCACHE)
  # Depend mode: a miss does not run the preprocessor a second time. Base directory: all checkouts share their entries.
  cmake_path(SET root NORMALIZE "${PROJECT_SOURCE_DIR}/../../..")
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_DEPEND=1 "CCACHE_BASEDIR=${root}" "${CCACHE}")
endif()

# These keep the default linker, for which the order of libraries matters.
add_subdirectory("${FROM_DOCUMENTS}/documented" documented)
add_subdirectory(../user_project user_project)
add_subdirectory(../plugin plugin)

find_package(atomix REQUIRED COMPONENTS testing)
add_executable(no_experiment ../no_experiment.cpp)
target_link_libraries(no_experiment PRIVATE atomix::testing)

find_program(MOLD mold)
if(MOLD)
  add_link_options(-fuse-ld=mold)
endif()
add_subdirectory("${FROM_DOCUMENTS}/tutorial" tutorial)
add_subdirectory("${examples}" examples)
add_subdirectory("${FROM_DOCUMENTS}/own_system" own_system)
# This example shows the bugs of one version, which Debian 12 has.
find_package(PkgConfig REQUIRED)
pkg_check_modules(example_libraft QUIET raft=0.15.0)
if(example_libraft_FOUND)
  add_subdirectory("${examples}/libraft" libraft EXCLUDE_FROM_ALL)
endif()
add_subdirectory("${examples}/scheduler" scheduler EXCLUDE_FROM_ALL)
add_subdirectory("${examples}/semaphore" semaphore EXCLUDE_FROM_ALL)
add_subdirectory("${examples}/visits" visits EXCLUDE_FROM_ALL)
set_target_properties(bank_test PROPERTIES EXCLUDE_FROM_ALL ON)  # `documented` has the same sources
