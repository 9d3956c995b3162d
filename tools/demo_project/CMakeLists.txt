# For `tools/demo own-system`: the tutorial's project, with this checkout in place of an installed package.
# As a part of another project, Atomix builds only the libraries that are linked.
cmake_minimum_required(VERSION 4.4)
project(demo LANGUAGES CXX)
cmake_path(SET root NORMALIZE "${PROJECT_SOURCE_DIR}/../..")

include(FetchContent)
FetchContent_Declare(atomix SOURCE_DIR "${root}" OVERRIDE_FIND_PACKAGE)
add_subdirectory("${root}/examples/primary_backup" primary_backup)
