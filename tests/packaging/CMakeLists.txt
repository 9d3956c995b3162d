# The server under a service manager.
add_test(NAME packaging.notify COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/notify_test.py")
set_tests_properties(packaging.notify PROPERTIES LABELS e2e TIMEOUT 120 ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>")

# The check before an upgrade of the Debian package.
add_test(NAME packaging.preinst COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/preinst_test.py")
set_tests_properties(packaging.preinst PROPERTIES LABELS e2e TIMEOUT 120 SKIP_RETURN_CODE 77
                                                  ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>")

# The Debian packages: unpacked, and, with `ctest -C Debian` only, installed in a clean system.
if(NOT ATOMIX_SANITIZER)
  add_test(NAME packaging.unpacked COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/unpacked_package_test.py")
  add_test(NAME packaging.installed COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/installed_package_test.py"
           CONFIGURATIONS Debian)
  set_tests_properties(
    packaging.unpacked packaging.installed
    PROPERTIES LABELS "compiles;e2e;slow" TIMEOUT 900 RESOURCE_LOCK packages SKIP_REGULAR_EXPRESSION "skipped 'needs"
               ENVIRONMENT "ATOMIX_SOURCE=${PROJECT_SOURCE_DIR};ATOMIX_BUILD=${PROJECT_BINARY_DIR};ATOMIX_WORK=${CMAKE_CURRENT_BINARY_DIR}/work")
endif()

# Kubernetes: the containers' commands as local processes, and, with `ctest -C Kubernetes` or `-C Full`, a real API server.
find_program(ATOMIX_SYSTEM_PYTHON python3 HINTS /usr/bin DOC "The Python that has the package python3-yaml")
foreach(theme kubernetes_pods kubernetes_dns helm_values helm_pods)
  add_test(NAME packaging.${theme} COMMAND "${ATOMIX_SYSTEM_PYTHON}" -B "${CMAKE_CURRENT_SOURCE_DIR}/${theme}_test.py")
  set_tests_properties(packaging.${theme} PROPERTIES LABELS e2e TIMEOUT 300 SKIP_RETURN_CODE 77
                                                     ENVIRONMENT "ATOMIX_PROGRAM=$<TARGET_FILE:atomix>")
endforeach()
foreach(theme kubernetes_api helm_api)
  add_test(NAME packaging.${theme} COMMAND "${ATOMIX_SYSTEM_PYTHON}" -B "${CMAKE_CURRENT_SOURCE_DIR}/${theme}_test.py"
           CONFIGURATIONS Kubernetes Full)
  set_tests_properties(packaging.${theme} PROPERTIES LABELS "e2e;kubernetes" TIMEOUT 900)
endforeach()
