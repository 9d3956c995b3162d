# For the smoke tests of scripts, here and in tests/benchmarks. Further arguments choose a class of the test file.
function(atomix_smoke_test name file)
  add_test(NAME ${name} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/${file}_test.py" ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS e2e TIMEOUT 120 ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>")
endfunction()

# Only for `tools/test --full`: these compile the project again or a Go client, or keep two cores busy.
function(atomix_slow_smoke_test name file)
  add_test(NAME ${name} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/${file}_test.py" ${ARGN} CONFIGURATIONS Full)
  set_tests_properties(${name} PROPERTIES LABELS "e2e;scripts" TIMEOUT 7200 PROCESSORS 2
                                          ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>")
endfunction()

atomix_smoke_test(dev.build_for_campaigns build_for_campaigns TinyProject)
atomix_smoke_test(dev.check_upgrade check_upgrade CheckUpgrade)
atomix_smoke_test(dev.check_upgrade_stopped check_upgrade Stopping)
atomix_smoke_test(dev.format format)
atomix_smoke_test(dev.fuzz fuzz TinyProject)
atomix_smoke_test(dev.launcher launcher)
atomix_smoke_test(dev.platforms platforms)
atomix_smoke_test(dev.release release)
atomix_smoke_test(dev.screenshots screenshots)
atomix_smoke_test(dev.site site LinksAndSearch Mistakes)
set_tests_properties(dev.site PROPERTIES LABELS "e2e;slow" TIMEOUT 600 SKIP_RETURN_CODE 77)

atomix_slow_smoke_test(dev.full.build_for_campaigns build_for_campaigns ThisProject)
atomix_slow_smoke_test(dev.full.fuzz fuzz ThisProject)
atomix_slow_smoke_test(dev.full.sim_coverage sim_coverage)
atomix_slow_smoke_test(dev.full.site site DiagramsAndReference)
set_tests_properties(dev.full.site PROPERTIES SKIP_RETURN_CODE 77)

add_test(NAME dev.workflow COMMAND "${PROJECT_SOURCE_DIR}/build/actionlint/bin/actionlint" .github/workflows/ci.yml examples/shards/github.yml
         WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}" CONFIGURATIONS Full)
set_tests_properties(dev.workflow PROPERTIES LABELS workflow TIMEOUT 120)

# Apart from style.types, because these tests call modules that have no annotations.
add_test(NAME style.dev_types COMMAND mypy --strict --allow-untyped-calls --follow-imports=silent
                                      --cache-dir "${PROJECT_BINARY_DIR}/mypy-dev" release_test.py site_test.py
         WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
set_tests_properties(style.dev_types PROPERTIES LABELS style TIMEOUT 120 ENVIRONMENT "MYPYPATH=../sim/report:../tools")

add_subdirectory(runner)
