// SPDX-License-Identifier: Apache-2.0
#include "raft/storage/damage.hpp"

#include "raft/base/permanent_error.hpp"

#include <absl/strings/cord.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>

namespace atomix::raft {
namespace {

constexpr const char* restore_advice =
    " Restore this member from the others, if a majority of the voters runs without it: move the "
    "directory away, and start the member with an empty one and --no-new-cluster. Otherwise keep "
    "the directory, and see `atomix recover --help`. Do not delete single files by hand: the "
    "member could then forget what it has promised.";
constexpr const char* segment_payload = "atomix/segment";
constexpr const char* unreadable_payload = "atomix/unreadable";

}  // namespace

absl::Status damaged(const std::string& what) {
  return absl::DataLossError(absl::StrCat(what, restore_advice));
}

std::string cause_of_damage(const absl::Status& error) {
  absl::string_view cause = error.message();
  for (const char* advice : {restore_advice, ".", ", then start again"})
    absl::ConsumeSuffix(&cause, advice);
  return absl::StrCat(cause, ".");
}

absl::Status as_read_error(absl::Status error) {
  if ((absl::IsUnavailable(error) || absl::IsInternal(error)) && !is_permanent(error))
    error.SetPayload(unreadable_payload, {});
  return error;
}

bool is_unreadable(const absl::Status& error) {
  return error.GetPayload(unreadable_payload).has_value();
}

bool blames_file(const absl::Status& error) {
  return !error.ok() && !absl::IsResourceExhausted(error) && !absl::IsPermissionDenied(error)
         && !absl::IsAborted(error);
}

absl::Status in_segment(std::uint64_t sequence, absl::Status error) {
  // Not from a temporary: Clang and GCC mangle the name of that constructor differently.
  const std::string number = absl::StrCat(sequence);
  if (blames_file(error)) error.SetPayload(segment_payload, absl::Cord{number});
  return error;
}

std::optional<std::uint64_t> damaged_segment(const absl::Status& error) {
  const auto mark = error.GetPayload(segment_payload);
  std::uint64_t sequence = 0;
  if (!mark || !absl::SimpleAtoi(std::string{*mark}, &sequence)) return std::nullopt;
  return sequence;
}

}  // namespace atomix::raft
