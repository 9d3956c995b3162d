# One target for each parser that reads what others wrote. `tools/dev/fuzz` builds a program of each for libFuzzer (preset
# `fuzz`). Every other build has one program for all targets of a world, which plays the files in corpus/ as tests.
function(atomix_fuzz_target name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;DEPENDS")
  if(ATOMIX_SANITIZER MATCHES fuzzer)
    add_executable(fuzz_${name} ${name}.cpp ${arg_SOURCES})
    target_link_libraries(fuzz_${name} PRIVATE ${arg_DEPENDS} atomix_options)
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    return()
  endif()
  set(program fuzz_replay_real)
  if(arg_DEPENDS MATCHES "atomix_checker|atomix_machine_models|atomix_service")
    set(program fuzz_replay_simulated)
  endif()
  target_link_libraries(${program} PRIVATE ${arg_DEPENDS})
  set_property(TARGET ${program} APPEND_STRING PROPERTY ATOMIX_TARGETS "
#define LLVMFuzzerTestOneInput fuzz_${name}
#include \"tests/fuzz/${name}.cpp\"
#undef LLVMFuzzerTestOneInput
const bool has_${name} = atomix::fuzz::add_target(\"${name}\", fuzz_${name});
")
  add_test(NAME fuzz.corpus.${name} COMMAND ${program} ${name} "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}")
  set_tests_properties(fuzz.corpus.${name} PROPERTIES LABELS fuzz TIMEOUT 60)
endfunction()

# The targets are compiled as one source, because most of their time goes into headers.
function(atomix_replay_program name profile)
  set(targets "${CMAKE_CURRENT_BINARY_DIR}/Unity/${name}.cpp")  # tools/dev/lint looks for sources in folders of this name
  file(GENERATE OUTPUT "${targets}" CONTENT "#include <tests/fuzz/replay.hpp>\n$<TARGET_PROPERTY:${name},ATOMIX_TARGETS>")
  add_executable(${name} "${targets}")
  target_link_libraries(${name} PRIVATE fuzz_replay atomix_options)
  atomix_compile_as(${name} ${profile})
endfunction()

if(NOT ATOMIX_SANITIZER MATCHES fuzzer)
  add_library(fuzz_replay OBJECT replay.cpp)
  target_include_directories(fuzz_replay PRIVATE "${PROJECT_SOURCE_DIR}")
  target_link_libraries(fuzz_replay PRIVATE atomix_options)
  atomix_compile_as(fuzz_replay test)
  atomix_replay_program(fuzz_replay_real actors_test)
  atomix_replay_program(fuzz_replay_simulated test)
endif()

atomix_fuzz_target(address DEPENDS atomix_net)
atomix_fuzz_target(arguments DEPENDS atomix_cli atomix_server_options atomix_command_line atomix_net)
atomix_fuzz_target(batches DEPENDS atomix_net)
atomix_fuzz_target(client DEPENDS atomix_actors)
atomix_fuzz_target(command DEPENDS atomix_actors)
atomix_fuzz_target(etcd DEPENDS atomix_etcd atomix_resources atomix_backup_check)
atomix_fuzz_target(etcd_snapshot DEPENDS atomix_etcd_snapshots)
atomix_fuzz_target(frames DEPENDS atomix_net)
atomix_fuzz_target(history DEPENDS atomix_machine_models)
atomix_fuzz_target(identity DEPENDS atomix_disk atomix_storage)
atomix_fuzz_target(log DEPENDS atomix_disk atomix_storage)
atomix_fuzz_target(members DEPENDS atomix_disk atomix_storage)
atomix_fuzz_target(notes DEPENDS atomix_actors atomix_disk)
atomix_fuzz_target(peer DEPENDS atomix_net)
atomix_fuzz_target(quantities DEPENDS atomix_command_line atomix_net)
if(ATOMIX_SANITIZER MATCHES fuzzer)
  # Of our service only what reads scenarios: all of it would take clang another quarter of an hour.
  set(scenario_files cluster_scenario.cpp cluster_settings.cpp knobs.cpp)
  list(TRANSFORM scenario_files PREPEND "${PROJECT_SOURCE_DIR}/sim/service/scenario/")
  atomix_fuzz_target(scenario SOURCES ${scenario_files}
                     DEPENDS atomix_run atomix_checker atomix_client_sim atomix_core_sim nlohmann_json::nlohmann_json)
  atomix_fuzz_target(fault_plan DEPENDS atomix_world)
else()
  atomix_fuzz_target(fault_plan DEPENDS atomix_service)
  atomix_fuzz_target(scenario DEPENDS atomix_service)
endif()
atomix_fuzz_target(server_config DEPENDS atomix_server_options atomix_command_line atomix_net)
atomix_fuzz_target(value DEPENDS atomix_checker)
