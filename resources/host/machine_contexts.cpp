// SPDX-License-Identifier: Apache-2.0
#include "resources/host/machine_contexts.hpp"

#include "resources/machine/thrown_text.hpp"

#include <absl/strings/substitute.h>

#include <new>

namespace atomix::resources {
namespace {

std::string sentence_of_exception(
    std::string_view type, std::string_view call, const std::string& thrown) {
  return "the " + std::string(type) + " threw an exception in " + std::string(call) + ": " + thrown;
}

}  // namespace

void run_context::record_exception(std::string_view type, std::string_view call) {
  try {
    results_->failures.push_back(
        {mark_.index, sentence_of_exception(type, call, text_of_exception())});
  } catch (const std::bad_alloc&) {
    // Other replicas may have the memory, so this one cannot fail the call.
    throw machine_out_of_memory{absl::Substitute(
        "at entry $0, in $1 of the $2", mark_.index.value(), std::string(call), std::string(type))};
  }
  if (command_ == nullptr) return;
  task_reply& reply = results_->replies.back();
  reply.code = absl::StatusCode::kInternal;
  reply.error = results_->failures.back().text + changes_stay;
  reply.result.clear();
}

void run_context::publish_message(
    std::optional<session_id> to, const google::protobuf::MessageLite& event) {
  const std::optional<std::size_t> position = audience_.position_of(event);
  if (!position) {
    throw std::logic_error(
        absl::Substitute("it publishes $0, which is not in its 'events'", event.GetTypeName()));
  }
  if (!to && audience_.all == nullptr) {
    throw std::logic_error(
        "it publishes to all listeners, but keeps its listeners itself: set 'takes_listeners'");
  }
  if (!to && audience_.all->empty()) return;
  std::string bytes(1, static_cast<char>(*position));
  append_message(event, event.ByteSizeLong(), bytes);
  if (to) return publish(*to, std::move(bytes));
  audience_.all->publish(*this, bytes);
}

void ask_context::record_exception(std::string_view type, std::string_view call) {
  std::string thrown;
  try {
    thrown = text_of_exception();
  } catch (const std::bad_alloc&) {
    thrown = "std::bad_alloc";  // a query changes nothing, so the replicas stay equal
  }
  result_ = {absl::StatusCode::kInternal, sentence_of_exception(type, call, thrown), {}, true};
}

}  // namespace atomix::resources
