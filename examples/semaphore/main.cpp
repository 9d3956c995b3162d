// SPDX-License-Identifier: Apache-2.0
// The server and a client of the semaphore. The variable RELEASE is 0, 1 or 2: it stands for the
// build that runs.
#include <absl/strings/str_split.h>
#include <atomix/client.hpp>
#include <atomix/machine_registry.hpp>
#include <atomix/of.hpp>
#include <atomix/recovery.hpp>
#include <atomix/server_main.hpp>

#include <cstdlib>
#include <iostream>
#include <limits>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "machine_2.hpp"

namespace {

constexpr const char* usage_text = R"(usage:
  semaphore_app server OPTION...       the options are those of atomix server
  semaphore_app restore DIRECTORY NAME HOST:PORT BACKUP
  semaphore_app recover DIRECTORY
  semaphore_app client HOST:PORT,... [CERTIFICATE KEY CA]
      reads lines: acquire JOB, release TOKEN, usage JOB, resize N
  semaphore_app watch HOST:PORT,... [CERTIFICATE KEY CA]
      prints each token that is freed, until its input ends
)";

namespace proto = semaphore::proto;
using arguments = std::vector<std::string>;
// The newest machine has the messages of all releases.
using pool_handle = atomix::of<semaphore::machine_2>;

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

absl::StatusOr<std::string> acquire(const pool_handle& pool, const std::string& job) {
  proto::Acquire op;
  op.set_job(job);
  const absl::StatusOr<proto::Permit> permit = pool.call(op).get();
  if (!permit.ok()) return permit.status();
  return std::to_string(permit->token());
}

absl::StatusOr<std::string> usage(const pool_handle& pool, const std::string& job) {
  proto::GetUsage op;
  op.set_job(job);
  const absl::StatusOr<proto::Usage> used = pool.call(op).get();
  if (!used.ok()) return used.status();
  return std::to_string(used->count()) + " " + std::to_string(used->last_token());
}

absl::StatusOr<std::string> answer(const pool_handle& pool, const std::string& line) {
  std::istringstream words{line};
  std::string verb;
  words >> verb;
  if (std::string job; verb == "acquire" && words >> job) return acquire(pool, job);
  if (std::string job; verb == "usage" && words >> job) return usage(pool, job);
  absl::Status done =
      absl::InvalidArgumentError("Use: acquire JOB, release TOKEN, usage JOB or resize N.");
  if (std::uint64_t token = 0; verb == "release" && words >> token) {
    proto::Release op;
    op.set_token(token);
    done = pool.call(op).get();
  }
  if (std::uint64_t permits = 0; verb == "resize" && words >> permits) {
    proto::Resize op;
    op.set_permits(permits);
    done = pool.call(op).get();
  }
  if (!done.ok()) return done;
  return "ok";
}

absl::Status watch(const pool_handle& pool) {
  const atomix::subscription listening = pool.on<proto::Freed>(
      [](const proto::Freed& event) { std::cout << "freed " << event.token() << std::endl; });
  if (absl::Status ready = listening.ready().get(); !ready.ok()) return ready;
  std::cout << "watching" << std::endl;
  std::cin.ignore(std::numeric_limits<std::streamsize>::max());
  return absl::OkStatus();
}

absl::Status run_client(const arguments& a) {
  atomix::client_options options;
  options.servers = absl::StrSplit(a[1], ',');
  if (a.size() == 5) options.tls = {.certificate = a[2], .key = a[3], .ca = a[4]};
  const auto client = atomix::client::connect(options);
  if (!client.ok()) return client.status();
  const auto pool = client->get<atomix::of<semaphore::machine_2>>("pool");
  if (a[0] == "watch") return watch(pool);
  for (std::string line; std::getline(std::cin, line);) {
    const auto said = answer(pool, line);
    std::cout << (said.ok() ? *said : said.status().ToString()) << std::endl;
  }
  return absl::OkStatus();
}

absl::Status run(const arguments& a) {
  const bool names_cluster = a.size() == 2 || a.size() == 5;
  if (names_cluster && (a[0] == "client" || a[0] == "watch")) return run_client(a);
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
