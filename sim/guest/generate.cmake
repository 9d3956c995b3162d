# Writes the bytes of the code that runs in guests, and guest_call_names.inc, into the working directory. Takes COMPILER and ROOT.
function(write_bytes name source)
  execute_process(
    COMMAND "${COMPILER}" -std=c++23 -O2 -nostdlib -s -fno-stack-protector -fcf-protection=none -fno-exceptions "-I${ROOT}"
            -Wl,--hash-style=sysv,--build-id=none,--no-undefined ${ARGN} "${ROOT}/sim/guest/${source}" -o ${name}.elf
    COMMAND_ERROR_IS_FATAL ANY)
  file(READ ${name}.elf bytes HEX)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
  file(WRITE ${name}.inc "${bytes}\n")
endfunction()

write_bytes(guest_vdso tracing/vdso/vdso.cpp -fPIC -shared "-Wl,-T,${ROOT}/sim/guest/tracing/vdso/vdso.ld" -Wl,-soname,linux-vdso.so.1)
write_bytes(guest_sdk_library kernel/sdk/library.cpp -fPIC -shared -Wl,-soname,libvoidstar.so)
write_bytes(guest_stop_faults kernel/sdk/stop_faults.cpp -static -no-pie -Wl,-e,await_calm)

execute_process(COMMAND "${COMPILER}" -dM -E -include asm/unistd.h -x c++ /dev/null OUTPUT_VARIABLE macros COMMAND_ERROR_IS_FATAL ANY)
string(REGEX MATCHALL "__NR_[a-z0-9_]+ [0-9]+" calls "${macros}")
list(SORT calls)
list(TRANSFORM calls REPLACE "__NR_(.*) (.*)" "{\\2, \"\\1\"},\n")
file(WRITE guest_call_names.inc ${calls})
