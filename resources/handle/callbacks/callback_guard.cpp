// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/callbacks/callback_guard.hpp"

#include "resources/handle/consistency.hpp"
#include "resources/machine/thrown_text.hpp"

#include <absl/cleanup/cleanup.h>
#include <absl/strings/ascii.h>

#include <algorithm>
#include <cstddef>
#include <exception>
#include <string>
#include <utility>

namespace atomix::resources {
namespace {

/// Returns the subject of a log message, such as "A listener of 'prices'".
std::string subject_of(const callback_site& site) {
  constexpr std::size_t shown_bytes_max = 200;
  std::string subject{site.kind};
  if (site.resource.empty()) return subject;
  return subject.append(" of '").append(site.resource.substr(0, shown_bytes_max)).append("'");
}

/// Requires: called in a `catch` block.
std::string message_or(const std::string& other) {
  try {
    throw;
  } catch (const std::exception& e) {
    return e.what();
  } catch (...) {
    return other;
  }
}

/// Requires: called in a `catch` block.
absl::Status on_exception(const callback_site& site) {
  const std::string text = text_of_exception();
  std::string sentence = subject_of(site) + " threw " + text;
  // Names and texts may hold any bytes, but the message must stay on one line.
  std::replace_if(sentence.begin(), sentence.end(), absl::ascii_iscntrl, ' ');
  report_exception(site, sentence);
  if (site.may_throw) return unknown_outcome(absl::InternalError(message_or(text)));
  return unknown_outcome(absl::InternalError(std::string{site.kind} + " threw " + text));
}

}  // namespace

absl::Status try_callback(const callback_site& site, absl::FunctionRef<void()> callback) {
  const callback_site*& running = running_callback();
  if (running != nullptr && running->mutes) return absl::CancelledError("The process has ended.");
  const absl::Cleanup leave = [&running, outer = std::exchange(running, &site)] {
    running = outer;
  };
  try {
    callback();
    return absl::OkStatus();
  } catch (...) {
    return on_exception(site);
  }
}

absl::Status try_codec(absl::FunctionRef<void()> decode) {
  const callback_site* const outer = running_callback();
  if (outer == nullptr) return try_callback({"A codec"}, decode);
  if (outer->resource.empty()) return try_callback({"A codec", {}, outer->log}, decode);
  return try_callback({"A codec in a callback", outer->resource, outer->log}, decode);
}

}  // namespace atomix::resources
