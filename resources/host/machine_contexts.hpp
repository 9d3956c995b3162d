// SPDX-License-Identifier: Apache-2.0
/// \file The contexts that a host gives to its machine. They collect replies, events and failures.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/host/event_audience.hpp"
#include "resources/host/machine_host.hpp"
#include "resources/host/timers.hpp"
#include "resources/machine/failed_commands.hpp"
#include "resources/machine/machine.hpp"

#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::resources {

/// What a machine sees while a batch is run.
class run_context final : public commit_context {
 public:
  run_context(timers& clocks, batch_results& results, type_version version, event_audience audience)
      : timers_(&clocks), results_(&results), version_(version), audience_(audience) {}

  void enter(clock_mark mark, const task* command) {
    mark_ = mark;
    command_ = command;
    answered_ = false;
    if (command == nullptr) return;
    results_->replies.push_back(
        {command->index, command->session, command->sequence, absl::StatusCode::kOk, {}, {}});
  }

  void use_version(type_version version) { version_ = version; }
  /// See `task_event::shared`.
  void share_events() { shares_events_ = true; }
  /// Records the exception that `call` of a machine of `type` has thrown, and fails the command, if
  /// there is one. Throws `machine_out_of_memory` for `std::bad_alloc`.
  /// Requires: called in a `catch` block.
  void record_exception(std::string_view type, std::string_view call);
  /// Fails the command with the error that `apply` returned, unless it is already answered.
  void end_with(const absl::Status& status) {
    if (!status.ok() && !answered_) fail(status);
  }

  [[nodiscard]] type_version version() const override { return version_; }
  [[nodiscard]] index_t index() const override { return mark_.index; }
  [[nodiscard]] log_time now() const override { return mark_.time; }
  [[nodiscard]] session_id session() const override {
    return command_ == nullptr ? session_id{} : command_->session;
  }
  void reply(const google::protobuf::MessageLite& result) override {
    const std::size_t size = result.ByteSizeLong();
    if (size > answer_bytes_max) return fail(reply_too_large());
    append_message(result, size, answer().result);
  }
  void fail(const absl::Status& status) override {
    if (status.ok()) throw std::logic_error("fail() needs an error");
    task_reply& reply = answer();
    reply.code = status.code();
    reply.error = std::string(status.message().data(), status.message().size());
  }
  [[nodiscard]] bool has_answer() const override { return answered_; }
  using commit_context::publish;
  void publish_message(
      std::optional<session_id> to, const google::protobuf::MessageLite& event) override;
  void publish(session_id to, std::string event) override {
    if (!shares_events_) return results_->events.push_back({mark_.index, to, std::move(event)});
    if (last_event_.view() != event) last_event_ = shared_bytes{std::move(event)};
    results_->events.push_back({mark_.index, to, {}, last_event_});
  }
  void schedule(timer_key key, log_time at) override { timers_->schedule(key, at); }
  void cancel(timer_key key) override { timers_->cancel(key); }
  void touched(std::string_view key, std::uint64_t position) override {
    results_->touched.push_back({std::string{key}, position});
  }
  [[nodiscard]] std::string_view tenant() const override {
    return command_ == nullptr || command_->tenant == nullptr ? std::string_view{}
                                                              : *command_->tenant;
  }
  [[nodiscard]] std::string_view principal() const override {
    return command_ == nullptr || command_->principal == nullptr ? std::string_view{}
                                                                 : *command_->principal;
  }
  [[nodiscard]] std::uint64_t session_salt() const override {
    return command_ == nullptr ? 0 : command_->session_salt;
  }
  [[nodiscard]] std::uint64_t used_revision() const override {
    return command_ == nullptr ? 0 : command_->used_revision;
  }
  void retire_revisions(std::uint64_t highest) override { results_->retired_revision = highest; }

 private:
  // A machine's mistake is the same on every replica, so it must not end the process.
  task_reply& answer() {
    if (command_ == nullptr) throw std::logic_error("only commands can be answered");
    if (answered_) throw std::logic_error("a command is answered twice");
    answered_ = true;
    return results_->replies.back();
  }

  timers* timers_;
  batch_results* results_;
  type_version version_;
  event_audience audience_;
  clock_mark mark_;
  const task* command_ = nullptr;
  bool answered_ = false;
  bool shares_events_ = false;
  shared_bytes last_event_;
};

/// What a machine sees of a query.
class ask_context final : public query_context {
 public:
  ask_context(
      session_id session,
      log_time now,
      type_version version = newest_version,
      std::optional<std::uint64_t> first_touch = {})
      : session_(session), now_(now), version_(version), first_touch_(first_touch) {}

  /// As `run_context::record_exception`, but running out of memory only fails the query.
  void record_exception(std::string_view type, std::string_view call);
  void end_with(const absl::Status& status) {
    if (!status.ok() && !answered_) fail(status);
  }

  [[nodiscard]] type_version version() const override { return version_; }
  [[nodiscard]] log_time now() const override {
    has_read_time_ = true;
    return now_;
  }
  [[nodiscard]] session_id session() const override { return session_; }
  void reply(const google::protobuf::MessageLite& result) override {
    const std::size_t size = result.ByteSizeLong();
    if (size > answer_bytes_max) return fail(answer_too_large());
    answered_ = true;
    result_.result.clear();
    append_message(result, size, result_.result);
  }
  void fail(const absl::Status& status) override {
    answered_ = true;
    result_.code = status.code();
    result_.error = std::string(status.message().data(), status.message().size());
  }
  [[nodiscard]] bool has_answer() const override { return answered_; }
  void wait(const key_range& range) override {
    result_.awaited = std::make_shared<key_range>(range);
  }
  [[nodiscard]] std::optional<std::uint64_t> first_touch() const override { return first_touch_; }
  [[nodiscard]] query_result take() {
    result_.has_read_time = has_read_time_;
    return std::move(result_);
  }

 private:
  session_id session_;
  log_time now_;
  type_version version_;
  std::optional<std::uint64_t> first_touch_;
  query_result result_;
  bool answered_ = false;
  mutable bool has_read_time_ = false;
};

}  // namespace atomix::resources
