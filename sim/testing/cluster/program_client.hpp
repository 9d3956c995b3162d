// SPDX-License-Identifier: Apache-2.0
/// \file What one program of a user sees of its client. The programs of a client share one running
/// `context`. Each has its own random numbers, and reports straight to the run.
#pragma once

#include "actors/program/running_program.hpp"
#include "sim/run/calls/call_book.hpp"
#include "sim/service/workload/workload.hpp"
#include "sim/testing/client.hpp"
#include "sim/world/nodes/process_parts.hpp"

#include <stdexcept>
#include <string>
#include <utility>

namespace atomix::testing {

/// The references that the constructor takes must outlive this object.
class program_client final : public client {
 public:
  program_client(
      const sim::program& of,
      sim::program_parts& parts,
      sim::call_book& book,
      sim::node_observer& test)
      : program_(of), parts_(parts), book_(book), test_(test) {}

  void end_session() override { parts_.expire(); }
  [[nodiscard]] bool is_connected() const override { return program_.connected(); }
  [[nodiscard]] std::size_t number() const override { return parts_.number; }
  [[nodiscard]] std::size_t of_clients() const override { return parts_.clients; }
  [[nodiscard]] const std::string& name() const override { return parts_.client; }
  [[nodiscard]] prng& random() override { return parts_.rng; }
  [[nodiscard]] std::chrono::nanoseconds now() const override {
    return std::chrono::nanoseconds{book_.now()};
  }
  [[nodiscard]] bool stopping() const override { return program_.stopping() || own().stopping(); }
  void require(bool holds, std::string_view claim, std::string_view detail) override {
    if (holds) return;
    parts_.found.add(
        std::string{claim}, std::string{detail.empty() ? "does not hold" : detail}, name());
  }
  [[nodiscard]] observed call(
      std::string_view object, const std::string& f, const checker::value& argument) override {
    return book_.begin(name(), object, f, argument);
  }

  void log(std::string_view line) override {
    own().log(line);
    test_.on_log(name(), std::string{line});
  }
  void sometimes(bool holds, std::string_view claim) override { test_.on_sometimes(claim, holds); }
  // As in a process, half of the runs never take the path.
  [[nodiscard]] bool rarely(std::string_view path) override {
    return parts_.at.rng_for("rarely " + std::string{path}).chance(1, 2) && random().chance(1, 16);
  }

  // These would do nothing here, and a test must not pass without what it has asked for.
  void tag(std::string_view /*name*/, bool /*is_set*/) override { refuse("tag"); }
  [[nodiscard]] std::vector<node_address> hosts(std::string_view /*role*/) override {
    refuse("hosts");
  }
  [[nodiscard]] const std::string& directory() const override { refuse("files"); }
  [[nodiscard]] raft::file_system& files() override { refuse("files"); }
  [[nodiscard]] future<void> with_files(std::function<absl::Status(raft::file_system&)>) override {
    refuse("files");
  }

  [[nodiscard]] node_address self() const override { return own().self(); }
  [[nodiscard]] std::shared_ptr<invoker> session() const override { return own().session(); }
  future<void> spawn(task<> work) override { return own().spawn(std::move(work)); }
  [[nodiscard]] future<void> stop_requested() override { return own().stop_requested(); }
  void request_stop() override { own().request_stop(); }
  [[nodiscard]] absl::StatusOr<std::shared_ptr<channel_listener>> listen(
      std::string_view address) override {
    return own().listen(address);
  }
  [[nodiscard]] future<std::shared_ptr<channel>> connect(std::string_view address) override {
    return own().connect(address);
  }
  [[nodiscard]] absl::StatusOr<std::shared_ptr<datagram_socket>> open_datagrams(
      std::string_view address) override {
    return own().open_datagrams(address);
  }
  [[nodiscard]] caf::actor_system& actor_system() override { return own().actor_system(); }

 private:
  using duration = std::chrono::nanoseconds;

  std::function<void()> at_timeout(duration wait, std::function<void()> act) override {
    return own().at_timeout(wait, std::move(act));
  }
  std::function<void()> at_time(duration wait, std::function<void()> act) override {
    return own().at_time(wait, std::move(act));
  }
  std::function<void()> spawn_revocable(task<> work) override {
    return own().spawn_revocable(std::move(work));
  }
  [[nodiscard]] actors::running_program& own() const { return parts_.context(); }
  [[noreturn]] static void refuse(const std::string& what) {
    throw std::logic_error("a client program has no '" + what + "': use a process or a node");
  }

  const sim::program& program_;
  sim::program_parts& parts_;
  sim::call_book& book_;
  sim::node_observer& test_;
};

}  // namespace atomix::testing
