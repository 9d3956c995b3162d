// SPDX-License-Identifier: Apache-2.0
#include "sim/run/calls/call_book.hpp"

#include "sim/checker/history/brief.hpp"

#include "raft/base/crc32c.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::sim {
namespace {

/// Returns a text such as "key/a write 7".
std::string words_of_call(const call_bar& call) {
  const checker::operation& op = call.op;
  const std::string more = op.argument.is_nil() ? "" : " " + checker::brief(op.argument);
  return absl::StrCat(checker::brief_text(call.object()), " ", checker::brief_text(op.f), more);
}

}  // namespace

/// A call may outlive its run, and its `observed` may be copied.
class call_book::pending_call {
 public:
  pending_call(std::weak_ptr<call_book*> book, std::size_t number)
      : book_(std::move(book)), number_(number) {}
  pending_call(const pending_call&) = delete;
  pending_call& operator=(const pending_call&) = delete;
  // The time of destruction only appears in the report. The history does not depend on it.
  ~pending_call() {
    const auto open = book_.lock();
    if (open) (*open)->calls_[number_].end(checker::certainty::unknown, (*open)->now(), 0);
  }

  void end(checker::certainty known, checker::value result) {
    if (const auto open = std::exchange(book_, {}).lock())
      (*open)->end(number_, known, std::move(result));
  }

 private:
  std::weak_ptr<call_book*> book_;
  std::size_t number_;
};

observed call_book::begin(
    const std::string& caller, std::string_view object, std::string f, checker::value argument) {
  if (while_open_ == nullptr) return observed{nullptr};
  call_bar& call = calls_.emplace_back();
  std::set<std::int64_t>& idle = idle_[{caller, scope_(std::string(object))}];
  call.caller = caller;
  call.op.process = idle.empty() ? processes_++ : idle.extract(idle.begin()).value();
  call.op.key = std::string(object);
  call.op.f = std::move(f);
  call.op.argument = std::move(argument);
  call.op.call = position_++;
  call.op.call_time_ns = static_cast<std::int64_t>(now());
  const std::uint64_t names = (std::uint64_t{crc32c(object)} << 32U) | crc32c(call.op.f);
  world_.note(trace_kind::workload, world_.running(), names ^ hash_of(call.op.argument), [&] {
    return "calls " + words_of_call(call);
  });
  const auto pending = std::make_shared<pending_call>(while_open_, calls_.size() - 1);
  return observed{[pending](bool happened, checker::value result) {
    pending->end(happened ? checker::certainty::ok : checker::certainty::failed, std::move(result));
  }};
}

void call_book::end(std::size_t number, checker::certainty known, checker::value result) {
  call_bar& call = calls_[number];
  call.end(known, now(), position_++);
  call.op.result = std::move(result);
  idle_[{call.caller, scope_(call.object())}].insert(*call.op.process.as<std::int64_t>());
  const std::uint64_t fingerprint = hash_of(call.op.result) + 2 * number + (call.is_ok() ? 1U : 0U);
  world_.note(trace_kind::workload, world_.running(), fingerprint, [&] {
    const std::string more = call.op.result.is_nil() ? "" : " -> " + checker::brief(call.op.result);
    return absl::StrCat(call.is_ok() ? "ends " : "fails ", words_of_call(call), more);
  });
}

std::vector<call_bar> call_book::close() {
  while_open_.reset();
  return std::exchange(calls_, {});
}

}  // namespace atomix::sim
