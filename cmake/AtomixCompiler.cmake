# Refuses a compiler that is too old, before its errors in the sources would hide the cause.
include(CheckSourceCompiles)
check_source_compiles(CXX "
  #include <version>
  #if _GLIBCXX_RELEASE < 16 || (defined(__clang__) && __clang_major__ < 22)
  #error too old
  #endif
  int main() {}" ATOMIX_COMPILER_IS_NEW_ENOUGH)
if(NOT ATOMIX_COMPILER_IS_NEW_ENOUGH)
  unset(ATOMIX_COMPILER_IS_NEW_ENOUGH CACHE)  # so that other flags get a new try
  message(FATAL_ERROR "Atomix needs GCC 16 or later, or Clang 22 with the libstdc++ of that GCC. "
                      "${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}. "
                      "`tools/setup --toolchain` installs GCC. For Clang, add `--toolchain cmake/clang.cmake`. "
                      "After a change of the compiler, configure with `--fresh`.")
endif()
