// SPDX-License-Identifier: Apache-2.0
#include "actors/history/history_file.hpp"

#include "raft/base/utf8.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <system_error>
#include <utility>

namespace atomix::actors {
namespace {

// Writes `f` as a keyword if that could be parsed again, and otherwise as a string.
std::string text_of_function(const std::string& f) {
  const bool is_word = std::ranges::all_of(f, [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_';
  });
  return is_word && !f.empty() ? ":" + f : checker::to_text(f);
}

}  // namespace

absl::StatusOr<std::unique_ptr<history_file>> history_file::open(
    const std::string& path, const std::string& caller, error_listener on_error) {
  const int descriptor = ::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (descriptor >= 0) {
    return std::unique_ptr<history_file>{
        new history_file{descriptor, path, caller, std::move(on_error)}};
  }
  const std::string cause = std::generic_category().message(errno);
  return absl::InvalidArgumentError(
      absl::Substitute(
          "run_options::history: cannot open '$0': $1. Name a file in a directory that exists and "
          "can be written.",
          path,
          cause));
}

history_file::history_file(
    int descriptor, std::string path, std::string caller, error_listener on_error)
    : descriptor_(descriptor),
      path_(std::move(path)),
      caller_(std::move(caller)),
      on_error_(std::move(on_error)) {}

history_file::~history_file() {
  ::close(descriptor_);
}

std::uint64_t history_file::take_slot() {
  if (idle_slots_.empty()) return slots_++;
  const std::uint64_t slot = idle_slots_.back();
  idle_slots_.pop_back();
  return slot;
}

observed history_file::begin_call(
    std::string_view object, const std::string& f, const checker::value& argument) {
  const std::uint64_t slot = take_slot();
  const std::string call = absl::Substitute(
      ":process $0, :key $1, :f $2",
      checker::to_text(absl::StrCat(caller_, "/", slot)),
      checker::to_text(std::string{object}),
      text_of_function(f));
  append(call, ":invoke, :strict true", argument);
  return observed{[this, slot, call, argument](bool happened, const checker::value& result) {
    // Without `:error`, the checker would take a failed compare-and-set to have seen another value.
    append(call, happened ? ":ok" : ":fail, :error :not-done", happened ? result : argument);
    idle_slots_.push_back(slot);
  }};
}

void history_file::append(
    const std::string& call, std::string_view type, const checker::value& content) {
  if (has_failed_) return;
  const std::chrono::nanoseconds now = std::chrono::system_clock::now().time_since_epoch();
  const std::string event = absl::Substitute(
      "{$0, :value $1, :type $2, :time $3}\n",
      call,
      checker::to_text(content),
      std::string{type},
      now.count());
  // A history is text. The reader turns these lone surrogates back into bytes.
  const std::string line = escape_invalid_utf8(event, "\\udc");
  const ssize_t written = TEMP_FAILURE_RETRY(::write(descriptor_, line.data(), line.size()));
  if (written == std::ssize(line)) return;
  has_failed_ = true;
  const std::string cause = std::generic_category().message(written < 0 ? errno : ENOSPC);
  on_error_(
      absl::DataLossError(
          absl::Substitute(
              "cannot write the history '$0': $1. It lacks calls now: do not check it.",
              path_,
              cause)));
}

}  // namespace atomix::actors
