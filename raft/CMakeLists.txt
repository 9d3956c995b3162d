atomix_library(
  atomix_base
  SOURCES base/blocking.cpp base/check.cpp base/crc32c.cpp base/forks.cpp base/signal_mask.cpp base/threads.cpp
          ../instrumentation/fault_point.cpp ../instrumentation/limit.cpp ../instrumentation/planted.cpp
          ../instrumentation/constant.cpp ../instrumentation/probe.cpp
  DEPENDS absl::status absl::statusor Threads::Threads
  PRIVATE_DEPENDS atomix::isal)
add_subdirectory(core)
add_subdirectory(storage)
