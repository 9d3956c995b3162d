# What a compiler does not see: layers, bans, sizes, documents, format, types of Python, and clang-tidy.
add_test(NAME style.rules COMMAND python3 tools/check_style.py WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
add_test(NAME style.self_test COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/self_test.py")
add_test(NAME style.format COMMAND tools/format --check WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
# New Python scripts belong here; older ones have no annotations yet.
add_test(NAME style.types COMMAND mypy --strict --scripts-are-modules --cache-dir "${PROJECT_BINARY_DIR}/mypy" packaging/reference
                                  tools/source_batches.py tools/doc_tables.py tools/bench_tables tools/restart_times.py tools/check_upgrade
                                  tools/transfer_times.py tools/sim_coverage tests/examples/commands.py tests/docs/write_examples.py
                                  cmake/doxygen/build.py tools/screenshots tests/docs/pages_test.py tools/count_costs
         WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
add_test(NAME style.lint_test COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/lint_test.py")
add_test(NAME style.doc_tables_test COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/doc_tables_test.py")
add_test(NAME style.sim_coverage_test COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/sim_coverage_test.py")
set_tests_properties(style.rules style.self_test style.format style.types style.lint_test style.doc_tables_test style.sim_coverage_test
                     PROPERTIES LABELS style TIMEOUT 120)

if(PROJECT_IS_TOP_LEVEL)
  list(JOIN ATOMIX_RESOURCE_TYPES "," types)
  add_test(NAME style.api_reference COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/api_reference_test.py")
  set_tests_properties(
    style.api_reference PROPERTIES LABELS style TIMEOUT 120
                                   ENVIRONMENT "ATOMIX_DOXYFILE=${PROJECT_BINARY_DIR}/docs/Doxyfile;ATOMIX_TYPES=${types}")
endif()

set(ATOMIX_LINT_SECONDS 900 CACHE STRING "clang-tidy starts on no more files after this long; it names the rest")
math(EXPR lint_timeout "${ATOMIX_LINT_SECONDS} + 150")

set(linted raft resources net actors tools sim)
option(ATOMIX_LINT "Run clang-tidy as a test" ON)
# The sanitizers change nothing in what clang-tidy reads: once, in the release build, is enough.
if(ATOMIX_LINT AND NOT ATOMIX_SANITIZER)
  add_test(NAME style.lint COMMAND python3 tools/lint --build "${PROJECT_BINARY_DIR}" --budget ${ATOMIX_LINT_SECONDS}
                   ${linted}
           WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
  set_tests_properties(style.lint PROPERTIES LABELS "style;lint" TIMEOUT ${lint_timeout} PROCESSORS 2)
endif()
