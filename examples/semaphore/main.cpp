// SPDX-License-Identifier: Apache-2.0
// The server and a client of the semaphore. The variable RELEASE is 0, 1 or 2: it stands for the
// build that runs.
#include <atomix/client.hpp>
#include <atomix/machine_registry.hpp>
#include <atomix/recovery.hpp>
#include <atomix/server_main.hpp>

#include <cstdlib>
#include <iostream>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "handle.hpp"
#include "machine_2.hpp"

namespace {

constexpr const char* usage_text = R"(usage:
  semaphore_app server OPTION...       the options are those of atomix server
  semaphore_app restore DIRECTORY NAME HOST:PORT BACKUP
  semaphore_app recover DIRECTORY
  semaphore_app client HOST:PORT,...   reads lines: acquire JOB, release TOKEN, usage JOB, resize N
)";

using arguments = std::vector<std::string>;

atomix::resources::machine_registry machines() {
  const char* const variable = std::getenv("RELEASE");
  const std::string release = variable == nullptr ? "0" : variable;
  auto all = atomix::resources::builtin_machines();
  all.add<semaphore::machine>();
  if (release == "1") all.add<semaphore::machine_1>();  // replaces the type of that name
  if (release == "2") all.add<semaphore::machine_2>();
  return all;
}

absl::Status restore(const arguments& a) {
  atomix::restore_options options;
  options.machines = std::make_shared<const atomix::resources::machine_registry>(machines());
  options.directory = a[1];
  options.name = a[2];
  options.address = a[3];
  options.backup = a[4];
  return atomix::restore(options).status();
}

absl::Status recover(const arguments& a) {
  atomix::recovery_options options;
  options.machines = std::make_shared<const atomix::resources::machine_registry>(machines());
  options.directory = a[1];
  const auto confirm = [](const atomix::survivor& found) {
    std::cout << "Writes after entry " << found.last_index << " are lost." << std::endl;
    return absl::OkStatus();
  };
  return atomix::recover(options, confirm).status();
}

absl::StatusOr<std::string> answer(const semaphore::handle& pool, const std::string& line) {
  std::istringstream words{line};
  std::string verb;
  words >> verb;
  if (std::string job; verb == "acquire" && words >> job) {
    const auto token = pool.acquire(job).get();
    if (!token.ok()) return token.status();
    return std::to_string(*token);
  }
  if (std::string job; verb == "usage" && words >> job) {
    const auto usage = pool.usage(job).get();
    if (!usage.ok()) return usage.status();
    return std::to_string(usage->count()) + " " + std::to_string(usage->last_token());
  }
  if (std::uint64_t number = 0; (verb == "release" || verb == "resize") && words >> number) {
    const absl::Status done =
        (verb == "release" ? pool.release(number) : pool.resize(number)).get();
    if (!done.ok()) return done;
    return "ok";
  }
  return absl::InvalidArgumentError("Use: acquire JOB, release TOKEN, usage JOB or resize N.");
}

absl::Status run_client(const arguments& a) {
  const auto client = atomix::client::connect(a[1]);
  if (!client.ok()) return client.status();
  const auto pool = client->get<semaphore::handle>("pool");
  for (std::string line; std::getline(std::cin, line);) {
    const auto said = answer(pool, line);
    std::cout << (said.ok() ? *said : said.status().ToString()) << std::endl;
  }
  return absl::OkStatus();
}

absl::Status run(const arguments& a) {
  if (a.size() == 2 && a[0] == "client") return run_client(a);
  if (a.size() == 5 && a[0] == "restore") return restore(a);
  if (a.size() == 2 && a[0] == "recover") return recover(a);
  return absl::InvalidArgumentError(usage_text);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc > 1 && std::string{argv[1]} == "server")
    return atomix::server_main(argc, argv, machines());
  const absl::Status outcome = run({argv + 1, argv + argc});
  if (!outcome.ok()) std::cerr << outcome.message() << "\n";
  return outcome.ok() ? 0 : 1;
}
