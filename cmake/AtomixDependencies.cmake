# Everything comes from Debian 12; the list of packages is packaging/debian-12.txt.

# Finds a package unless the project around this one has brought its library, TARGET, already. Global, because that
# project sees the same targets as after find_package(atomix), such as protobuf::protoc.
macro(atomix_dependency target)
  if(NOT TARGET ${target})
    find_package(${ARGN} REQUIRED GLOBAL)
  endif()
endmacro()

atomix_dependency(Threads::Threads Threads)
atomix_dependency(absl::strings absl CONFIG)
atomix_dependency(protobuf::libprotobuf Protobuf)
atomix_dependency(nlohmann_json::nlohmann_json nlohmann_json CONFIG)
atomix_dependency(OpenSSL::SSL OpenSSL 3)
find_package(AtomixCAF REQUIRED)
find_package(AtomixISAL REQUIRED)
find_package(AtomixAsio REQUIRED)
atomix_dependency(tomlplusplus::tomlplusplus tomlplusplus CONFIG)
if(ATOMIX_PROGRAMS)
  atomix_dependency(CLI11::CLI11 CLI11 CONFIG)
  find_package(PkgConfig REQUIRED)
  pkg_check_modules(ATOMIX_HTTP REQUIRED IMPORTED_TARGET cpp-httplib)
endif()
if(ATOMIX_TESTS)
  find_package(GTest CONFIG REQUIRED)
  find_package(rapidcheck CONFIG REQUIRED)
endif()
