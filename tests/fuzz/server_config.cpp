// SPDX-License-Identifier: Apache-2.0
// The configuration file of a server.
#include "server/server_config.hpp"

#include <string>

#include "tests/fuzz/target.hpp"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace atomix;
  CLI::App command;
  server::server_arguments a;
  server::add_server_options(command, a);
  a.config = "atomix.toml";
  const auto status = server::apply_config(command, a, std::string{fuzz::text_of(data, size)});
  ATOMIX_CHECK(status.ok() || !status.message().empty(), "a refusal says why");
  return 0;
}
