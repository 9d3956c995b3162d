# atomix::testing, for users. Installed, with all that it needs.
atomix_simulation_library(
  atomix_testing
  SOURCES call_book.cpp environment.cpp experiment.cpp generated_operations.cpp plan.cpp real_run.cpp
          repro_file.cpp result.cpp running_test.cpp testing.cpp user_program.cpp user_subject.cpp
  DEPENDS atomix_real atomix_sim atomix_checker)
if(ATOMIX_SANITIZER AND CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  # clang 14 cannot mark coroutines for this check ("Cannot represent a difference across sections").
  target_compile_options(atomix_testing PUBLIC $<BUILD_INTERFACE:-fno-sanitize=function>)
endif()
