# The disk needs nothing else of sim/, and the tests of raft/storage use it.
atomix_find_sources(of_disk disk/*.cpp)
list(REMOVE_ITEM of_disk disk/disk_worker.cpp)
atomix_library(atomix_disk SOURCES ${of_disk} DEPENDS atomix_files absl::span absl::str_format)

# Reports need no CAF.
atomix_find_sources(of_record record/*.cpp)
atomix_simulation_library(atomix_record SOURCES ${of_record} DEPENDS atomix_checker)

atomix_find_sources(sources *.cpp)
list(REMOVE_ITEM sources ${of_disk} ${of_record})
# toml++ is compiled into this source, so that users' tests need no further package.
set_source_files_properties(plans/plan_file.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
atomix_simulation_library(atomix_world SOURCES ${sources} DEPENDS atomix_programs atomix_disk atomix_text ${ATOMIX_CAF} absl::any_invocable)
