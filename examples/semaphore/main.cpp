// SPDX-License-Identifier: Apache-2.0
// Replicas and a client of the semaphore. RELEASE is 0, 1 or 2: it stands for the build that runs.
#include <atomix/client.hpp>
#include <atomix/machine_registry.hpp>
#include <atomix/recovery.hpp>
#include <atomix/replica.hpp>

#include <iostream>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "handle.hpp"
#include "machine_2.hpp"

namespace {

constexpr const char* usage_text = R"(usage:
  semaphore_app serve RELEASE DIRECTORY NAME MEMBER...     each MEMBER is NAME=HOST:PORT
  semaphore_app restore RELEASE DIRECTORY NAME HOST:PORT BACKUP
  semaphore_app recover RELEASE DIRECTORY
  semaphore_app client HOST:PORT,...   reads lines: acquire JOB, release TOKEN, usage JOB, resize N
)";

using arguments = std::vector<std::string>;

std::shared_ptr<const atomix::resources::machine_registry> machines_of(const std::string& release) {
  auto machines = atomix::resources::builtin_machines();
  machines.add<semaphore::machine>();
  if (release == "1") machines.add<semaphore::machine_1>();  // replaces the type of that name
  if (release == "2") machines.add<semaphore::machine_2>();
  return std::make_shared<const atomix::resources::machine_registry>(machines);
}

absl::Status serve(const arguments& a) {
  atomix::replica_options options;
  options.machines = machines_of(a[1]);
  options.directory = a[2];
  options.name = a[3];
  options.members.assign(a.begin() + 4, a.end());
  options.segment_bytes = 1 << 20;  // small, so that snapshots are taken early
  const auto replica = atomix::replica::start(options);
  return replica.ok() ? replica->wait() : replica.status();
}

absl::Status restore(const arguments& a) {
  atomix::restore_options options;
  options.machines = machines_of(a[1]);
  options.directory = a[2];
  options.name = a[3];
  options.address = a[4];
  options.backup = a[5];
  return atomix::restore(options).status();
}

absl::Status recover(const arguments& a) {
  atomix::recovery_options options;
  options.machines = machines_of(a[1]);
  options.directory = a[2];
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
  if (a.size() >= 3 && (a[1] == "0" || a[1] == "1" || a[1] == "2")) {
    if (a.size() >= 5 && a[0] == "serve") return serve(a);
    if (a.size() == 6 && a[0] == "restore") return restore(a);
    if (a.size() == 3 && a[0] == "recover") return recover(a);
  }
  return absl::InvalidArgumentError(usage_text);
}

}  // namespace

int main(int argc, char** argv) {
  const absl::Status outcome = run({argv + 1, argv + argc});
  if (!outcome.ok()) std::cerr << outcome.message() << "\n";
  return outcome.ok() ? 0 : 1;
}
