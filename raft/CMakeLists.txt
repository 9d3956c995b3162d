atomix_library(
  atomix_base
  SOURCES base/blocking.cpp base/check.cpp base/crc32c.cpp base/forks.cpp base/signal_mask.cpp base/threads.cpp
          ../instrumentation/fault_point.cpp ../instrumentation/limit.cpp ../instrumentation/planted.cpp
          ../instrumentation/constant.cpp ../instrumentation/probe.cpp
  DEPENDS absl::status absl::statusor Threads::Threads
  PRIVATE_DEPENDS atomix::isal)
# base/utf8.hpp uses only ICU's macros, so a client does not link ICU. No installed header includes it.
target_include_directories(atomix_options SYSTEM INTERFACE $<TARGET_PROPERTY:ICU::uc,INTERFACE_INCLUDE_DIRECTORIES>)

# For the readers of users' files. The same for both worlds.
add_library(atomix_text STATIC base/text.cpp)
target_include_directories(atomix_text PRIVATE "${PROJECT_SOURCE_DIR}")
target_link_libraries(atomix_text PUBLIC absl::statusor
                      PRIVATE absl::strings absl::str_format ICU::uc $<BUILD_INTERFACE:atomix_options>)
target_compile_features(atomix_text PUBLIC cxx_std_23)
atomix_compile_as(atomix_text library)
set_property(GLOBAL APPEND PROPERTY ATOMIX_LIBRARIES atomix_text)

add_subdirectory(core)
add_subdirectory(storage)
