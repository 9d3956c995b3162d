# The same for both worlds. A program that links it also links its own kind of atomix_base.
atomix_find_sources(sources *.cpp)
add_library(atomix_command_line STATIC ${sources})
target_include_directories(atomix_command_line PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
target_compile_definitions(atomix_command_line PRIVATE ATOMIX_COMMON)
target_link_libraries(
  atomix_command_line PUBLIC atomix_config $<BUILD_INTERFACE:CLI11::CLI11> $<BUILD_INTERFACE:nlohmann_json::nlohmann_json> absl::status absl::statusor absl::str_format absl::time
  PRIVATE $<BUILD_INTERFACE:atomix_options>)
atomix_compile_as(atomix_command_line program)
set_property(GLOBAL APPEND PROPERTY ATOMIX_LIBRARIES atomix_command_line)
