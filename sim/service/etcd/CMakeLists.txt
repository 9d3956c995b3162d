# The clients of etcd's port in campaigns, which tests run too. Built only with the programs, and not installed.
atomix_find_sources(sources *.cpp)
add_library(atomix_simulated_port STATIC ${sources})
target_link_libraries(atomix_simulated_port PUBLIC atomix_etcd atomix_service PRIVATE atomix_options nlohmann_json::nlohmann_json ${ATOMIX_HTTP_CLIENT})
atomix_compile_as(atomix_simulated_port program)
