# atomix::testing, for users. Installed, with all that it needs.
atomix_find_sources(sources *.cpp)
atomix_simulation_library(atomix_testing SOURCES ${sources} DEPENDS atomix_real atomix_sim atomix_checker)
# For standard_library/. The wrap is a library, not an option, so that it reaches every program that links this one.
target_link_libraries(atomix_testing PRIVATE absl::symbolize ${CMAKE_DL_LIBS} -Wl,--wrap=_ZNSt13random_device9_M_getvalEv)
if(ATOMIX_SANITIZER AND CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  # clang 14 cannot mark coroutines for this check ("Cannot represent a difference across sections").
  target_compile_options(atomix_testing PUBLIC $<BUILD_INTERFACE:-fno-sanitize=function>)
endif()
