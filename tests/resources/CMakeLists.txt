# Tests of resources/: what is common to all types here, and each type in a folder of its own.
atomix_test(
  resources_test
  SOURCES codec_test.cpp
          future_test.cpp
          handles_test.cpp
          large_map_test.cpp
          losses_test.cpp
          machine_test.cpp
          properties_test.cpp
          session_table_test.cpp
          state_test.cpp
          typed_machine_host_test.cpp
  DEPENDS atomix_resources)
file(GLOB tests_of_types CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" */*_test.cpp)
atomix_test(resource_types_test SOURCES ${tests_of_types} DEPENDS atomix_resources)
