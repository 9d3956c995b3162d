# CMAKE_CXX_COMPILER_LAUNCHER, unless it is set: the compiler runs behind ccache, and with faster memory.
if(CMAKE_CXX_COMPILER_LAUNCHER)
  return()
endif()

# Compilers use much memory in random order. Huge pages and jemalloc save up to a tenth of their time, and change no output.
# Each of these settings is only a wish to the kernel.
block(PROPAGATE CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER env GLIBC_TUNABLES=glibc.malloc.hugetlb=1)
  find_library(ATOMIX_JEMALLOC jemalloc)
  set(huge_pages "${PROJECT_BINARY_DIR}/huge_pages.so")
  # LD_PRELOAD cannot name a path with a space or a colon.
  if(ATOMIX_JEMALLOC MATCHES "\\.so$" AND NOT CMAKE_CROSSCOMPILING AND CMAKE_SIZEOF_VOID_P EQUAL 8 AND NOT huge_pages MATCHES "[ :]")
    if(NOT EXISTS "${huge_pages}")
      execute_process(COMMAND "${CMAKE_CXX_COMPILER}" -x c -O2 -shared -fPIC "${CMAKE_CURRENT_LIST_DIR}/huge_pages.c" -o "${huge_pages}"
                      OUTPUT_QUIET ERROR_QUIET)
    endif()
    if(EXISTS "${huge_pages}")
      list(APPEND CMAKE_CXX_COMPILER_LAUNCHER "LD_PRELOAD=${huge_pages}:${ATOMIX_JEMALLOC}" MALLOC_CONF=thp:always)
    endif()
  endif()
endblock()
set(ATOMIX_FAST_MEMORY ${CMAKE_CXX_COMPILER_LAUNCHER})

find_program(ATOMIX_CCACHE ccache)
if(ATOMIX_CCACHE)
  # Sloppiness: or ccache does not cache what uses a precompiled header. Depend mode: a miss does not run the
  # preprocessor a second time.
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_DEPEND=1 CCACHE_INODECACHE=1)
  # Behind a script named c++, ccache does not recognise GCC. It then compares the times of headers, so each checkout
  # gets a precompiled header of its own, and with it no entry of another checkout.
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_COMPILERTYPE=gcc)
  endif()
  # The compiler gets paths that are relative to the build directory, so all checkouts share their entries. Builds for
  # editing keep absolute paths in their messages, and builds with a profile need them.
  if(ATOMIX_UNITY AND NOT ATOMIX_PROFILE)
    list(APPEND CMAKE_CXX_COMPILER_LAUNCHER "CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}")
  endif()
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER "${ATOMIX_CCACHE}")
endif()
