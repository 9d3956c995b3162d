// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/workloads/workload.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::guest {

absl::StatusOr<workload_facts> facts_of_workload(const std::string& name) {
  constexpr workload_facts all[] = {
      {"register", "cas-register", true},
      {"register-without-cas", "register", true},
      {"set", "set", true},
      {"counter", "counter", true},
      {"queue", "queue", true},
      {"lock", "mutex", true},
      {"list-append", "list-append", false},
      {"rw-register", "rw-register", false},
      {"bank", "bank:overdraft", false},
      {"log", "log", true},
      {"set-full", "set-full", true},
      {"total-queue", "total-queue", true},
      {"counter-bounds", "counter-bounds", true},
      {"unique-ids", "unique-ids", false}};
  std::string names;
  for (const workload_facts& each : all) {
    if (name == each.name) return each;
    absl::StrAppend(&names, names.empty() ? "" : ", ", each.name);
  }
  return absl::InvalidArgumentError(
      absl::StrCat("there is no workload '", visible(name), "': use one of ", names));
}

std::unique_ptr<workload> workload::make(const std::string& name, std::size_t keys) {
  if (std::unique_ptr<workload> weak = make_weak_workload(name, keys)) return weak;
  if (name == "log") return make_log_workload(keys);
  return facts_of_workload(name)->has_keys ? make_object_workload(name, keys)
                                           : make_transaction_workload(name, keys);
}

std::optional<guest_call> workload::last_call(std::size_t node) {
  const std::size_t done = last_calls_done(node);
  return done < keys_ ? std::optional{guest_call{"read", key_name(done)}} : std::nullopt;
}

absl::Status workload::on_last_result(std::size_t node, const std::optional<value>& /*result*/) {
  ++last_calls_done(node);
  return absl::OkStatus();
}

answer accept_if(bool fits, const value& told, const char* expected) {
  if (!fits) return absl::InvalidArgumentError(expected);
  return std::optional{told};
}

answer accept_confirmation(const guest_call& call, const value& told) {
  return accept_if(
      told.is_nil() || told == value{true} || told == call.argument, {}, "null, or absent");
}

bool is_integer(const value& v) {
  return v.as<std::int64_t>() != nullptr;
}

bool is_list_of_integers(const value& v) {
  return v.items() != nullptr && std::ranges::all_of(*v.items(), is_integer);
}

}  // namespace atomix::guest
