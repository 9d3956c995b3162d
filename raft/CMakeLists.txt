atomix_library(
  atomix_base
  SOURCES base/callback_site.cpp base/check.cpp base/crc32c.cpp base/fault_point.cpp base/forks.cpp base/limit.cpp
          base/planted.cpp base/probe.cpp base/threads.cpp
  DEPENDS absl::status absl::statusor Threads::Threads
  PRIVATE_DEPENDS atomix::isal)
add_subdirectory(core)
add_subdirectory(storage)
