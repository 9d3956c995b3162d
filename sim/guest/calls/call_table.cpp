// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/calls/call_table.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace atomix::guest {

const call_table& call_table::of_linux() {
  static const call_table all = [] {
    call_table table;
    for (const auto add :
         {add_descriptor_calls,
          add_transfer_calls,
          add_name_calls,
          add_status_calls,
          add_storage_calls,
          add_aio_calls,
          add_socket_calls,
          add_message_calls,
          add_poll_calls,
          add_memory_calls,
          add_segment_calls,
          add_process_calls,
          add_identity_calls,
          add_user_calls,
          add_futex_calls,
          add_signal_calls,
          add_time_calls,
          add_pidfd_calls})
      add(table);
    return table;
  }();
  return all;
}

std::string call_table::name_of(word number) {
  static constexpr std::pair<word, const char*> names[] = {
#include <guest_call_names.inc>
  };
  const auto* const found = std::ranges::find(names, number, &std::pair<word, const char*>::first);
  return found == std::end(names) ? absl::StrCat("syscall_", number) : found->second;
}

void call_table::add_constant(std::initializer_list<long> numbers, word result) {
  const support level = result < 0 ? support::refused : support::modelled;
  for (const long number : numbers)
    models_[number] = {[result](thread&) { return result; }, nullptr, level};
}

void call_table::add_ignored(std::initializer_list<long> numbers) {
  add_constant(numbers, 0);
  for (const long number : numbers)
    models_[number].level = support::ignored;
}

std::string call_table::text_of_arguments(
    const thread& t, std::initializer_list<argument_kind> kinds) {
  constexpr word first_address = 1 << 22;
  std::vector<std::string> all;
  for (const argument_kind kind : kinds) {
    const word given = kind == argument_kind::narrow ? static_cast<int>(t.argument(all.size()))
                                                     : t.argument(all.size());
    const std::string text = kind == argument_kind::text ? t.real->read_some(given, 256) : "";
    all.push_back(
        !text.empty()           ? '"' + absl::CHexEscape(text.substr(0, text.find('\0'))) + '"'
        : given < first_address ? std::to_string(given)
                                : absl::StrFormat("%#x", given));
  }
  return absl::StrJoin(all, ", ");
}

word wait_for(thread& t, waiting_call call) {
  if (const std::optional<word> result = call.attempt()) return *result;
  if (call.deadline <= (call.is_time_of_day ? t.node.clock.time_of_day() : t.node.clock.now()))
    return call.at_deadline;
  t.waiting = std::move(call);
  return call_waits;
}

void refuse_variant(thread& t, const std::string& variant, int error) {
  ++t.node.missing_calls[variant];
  throw call_error{error};
}

std::string resolve_at(thread& t, int directory, path_argument name, bool follows) {
  if (name.starts_with('/') || directory == AT_FDCWD)
    return t.node.tree.resolve(*t.owner->directory, name, follows);
  const std::shared_ptr<open_file> start = t.file(directory);
  require(S_ISDIR(start->status().mode), ENOTDIR);
  return t.node.tree.resolve(start->path(), name, follows);
}

moment deadline_after(thread& t, address limit) {
  return limit == 0 ? never : t.node.clock.after(moment_of(t.real->get<timespec>(limit)));
}

void mask_during_call(thread& t, address mask) {
  if (mask != 0)
    t.mask_after_call = std::exchange(t.mask, t.real->get<signal_set>(mask) & blockable);
}

}  // namespace atomix::guest
