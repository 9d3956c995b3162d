# What a compiler does not see: layers, bans, sizes, documents, format, types of Python, and lint of scripts.
# None of these tests needs a build.
add_test(NAME style.rules COMMAND python3 tools/dev/check_style.py WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
add_test(NAME style.self_test COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/self_test.py")
add_test(NAME style.format COMMAND tools/dev/format --check WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
# New Python scripts belong here; older ones have no annotations yet.
add_test(NAME style.types COMMAND mypy --strict --scripts-are-modules --cache-dir "${PROJECT_BINARY_DIR}/mypy" packaging/reference
                                  tools/dev/lint_scripts tools/benchmarks/run
                                  tools/dev/project_files.py tools/dev/draw_order.py tools/dev/source_batches.py tools/benchmarks/doc_tables.py tools/benchmarks/bench_tables.py tools/benchmarks/restart_times.py tools/benchmarks/snapshot_memory.py tools/dev/check_upgrade
                                  tools/benchmarks/transfer_times.py tools/benchmarks/compare_peers.py tools/benchmarks/peer_systems.py tools/benchmarks/machine_floor.py
                                  tools/dev/sim_coverage tests/examples/commands.py tests/docs/write_examples.py
                                  cmake/doxygen/build.py tools/dev/screenshots tests/docs/pages_test.py tools/benchmarks/count_costs.py tools/dev/runner
                                  tests/tools/cluster.py tests/tools/slow_link.py tools/dev/fuzz tools/dev/bug_zoo
                                  tools/dev/release_builds.py tests/examples/precompiled.py
                                  tools/benchmarks/bench_checker.py tools/benchmarks/bench_search.py tools/site tests/sim/guest/twins.py examples/systems --exclude "examples/systems/.*/client.py"
         WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
add_test(NAME style.output_types COMMAND mypy --strict --allow-untyped-calls --follow-imports=silent --cache-dir "${PROJECT_BINARY_DIR}/mypy-output"
                                         output/session.py output/transcript.py cluster.py
         WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}/tests/tools")
add_test(NAME style.client_types COMMAND mypy --strict --namespace-packages --explicit-package-bases --cache-dir "${PROJECT_BINARY_DIR}/mypy-clients"
                                         systems/etcd systems/postgres systems/rabbitmq systems/redis systems/valkey
         WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}/examples")
# Apart, because its modules have the names of others.
add_test(NAME style.platform_types COMMAND mypy --strict --cache-dir "${PROJECT_BINARY_DIR}/mypy-platforms" tools/dev/platforms tests/tools/cluster.py
         WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
add_test(NAME style.lint_test COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/lint_test.py")
add_test(NAME style.doc_tables_test COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/doc_tables_test.py")
add_test(NAME style.sim_coverage_test COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/sim_coverage_test.py")
set_tests_properties(style.rules style.self_test style.format style.types style.output_types style.client_types style.platform_types style.lint_test style.doc_tables_test style.sim_coverage_test
                     PROPERTIES LABELS style TIMEOUT 120)

add_test(NAME style.scripts COMMAND python3 -B tools/dev/lint_scripts WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
add_test(NAME style.scripts_test COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/lint_scripts_test.py")
set_tests_properties(style.scripts style.scripts_test PROPERTIES LABELS style TIMEOUT 120)

if(PROJECT_IS_TOP_LEVEL)
  list(JOIN ATOMIX_RESOURCE_TYPES "," types)
  add_test(NAME style.api_reference COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/api_reference_test.py")
  set_tests_properties(
    style.api_reference PROPERTIES LABELS style TIMEOUT 120
                                   ENVIRONMENT "ATOMIX_DOXYFILE=${PROJECT_BINARY_DIR}/docs/Doxyfile;ATOMIX_TYPES=${types}")
endif()
