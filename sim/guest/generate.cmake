# Writes guest_vdso.inc and guest_call_names.inc into the working directory. Takes COMPILER and ROOT.
set(vdso "${ROOT}/sim/guest/tracing/vdso/vdso")
execute_process(
  COMMAND "${COMPILER}" -std=c++23 -O2 -fPIC -shared -nostdlib -s -fno-stack-protector -fcf-protection=none -fno-exceptions
          "-I${ROOT}" "-Wl,-T,${vdso}.ld" -Wl,--hash-style=sysv,--build-id=none,--no-undefined,-soname,linux-vdso.so.1 "${vdso}.cpp" -o guest_vdso.so
  COMMAND_ERROR_IS_FATAL ANY)
file(READ guest_vdso.so bytes HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
file(WRITE guest_vdso.inc "${bytes}\n")

execute_process(COMMAND "${COMPILER}" -dM -E -include asm/unistd.h -x c++ /dev/null OUTPUT_VARIABLE macros COMMAND_ERROR_IS_FATAL ANY)
string(REGEX MATCHALL "__NR_[a-z0-9_]+ [0-9]+" calls "${macros}")
list(SORT calls)
list(TRANSFORM calls REPLACE "__NR_(.*) (.*)" "{\\2, \"\\1\"},\n")
file(WRITE guest_call_names.inc ${calls})
