// SPDX-License-Identifier: Apache-2.0
#include "resources/host/machine_contexts.hpp"

#include "resources/machine/thrown_text.hpp"

namespace atomix::resources {
namespace {

std::string sentence_of_exception(std::string_view type, std::string_view call) {
  const std::string thrown = text_of_exception();
  return "the " + std::string(type) + " threw an exception in " + std::string(call) + ": " + thrown;
}

}  // namespace

void run_context::record_exception(std::string_view type, std::string_view call) {
  results_->failures.push_back({mark_.index, sentence_of_exception(type, call)});
  if (command_ == nullptr) return;
  task_reply& reply = results_->replies.back();
  reply.code = absl::StatusCode::kInternal;
  reply.error = results_->failures.back().text + changes_stay;
  reply.result.clear();
}

void ask_context::record_exception(std::string_view type, std::string_view call) {
  result_ = {absl::StatusCode::kInternal, sentence_of_exception(type, call), {}, true};
}

}  // namespace atomix::resources
