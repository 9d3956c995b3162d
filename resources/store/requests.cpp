// SPDX-License-Identifier: Apache-2.0
#include "resources/store/requests.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <set>
#include <span>
#include <vector>

namespace atomix::resources::store {
namespace {

constexpr int nested_steps_max = 1'024;

std::pair<absl::StatusCode, const char*> words_for(refusal why) {
  using enum absl::StatusCode;
  switch (why) {
    case refusal::no_key:
      return {kInvalidArgument, "A key must not be empty."};
    case refusal::missing_key:
      return {kInvalidArgument, "The key does not exist, so it has no value or lease to keep."};
    case refusal::needless_value:
      return {kInvalidArgument, "A put cannot both keep the value and set one."};
    case refusal::needless_lease:
      return {kInvalidArgument, "A put cannot both keep the lease and set one."};
    case refusal::too_many_steps:
      return {
          kInvalidArgument, "A transaction has at most 128 conditions, and 128 steps in a branch."};
    case refusal::duplicate_key:
      return {kInvalidArgument, "One branch of a transaction must not change a key twice."};
    case refusal::unknown_order:
      return {kInvalidArgument, "The order of the range is unknown."};
    case refusal::unknown_lease:
      return {kNotFound, "The lease has ended, or was never granted by this store."};
    case refusal::foreign_lease:
      return {
          kPermissionDenied,
          "permission denied: the lease is another principal's, or was granted with rights for all "
          "keys."};
    case refusal::lease_exists:
      return {kAlreadyExists, "A lease with this id exists already."};
    case refusal::lease_too_long:
      return {kOutOfRange, "A lease lasts for at most 9,000,000,000 seconds."};
    case refusal::over_quota:
      return {
          kResourceExhausted,
          "The store is full. Remove keys, or raise its quota (atomix store configure)."};
    case refusal::too_many_keys:
      return {kResourceExhausted, "Too many keys for one transaction or lease: split the work."};
    case refusal::compacted:
      return {kOutOfRange, "The revision has been compacted."};
    case refusal::future_revision:
      return {kOutOfRange, "The revision lies in the future."};
    case refusal::deleted:
      return {kNotFound, "The store was deleted."};
    case refusal::used_store:
      return {kFailedPrecondition, "The store has been written to, so it is no copy of etcd."};
    case refusal::unfinished_import:
      return {
          kFailedPrecondition,
          "An import into the store is unfinished. Wait for it. If it has stopped, repeat it "
          "(atomix store import --catch-up), or delete the store."};
    case refusal::other_import:
      return {kFailedPrecondition, "Another import has begun, or the store was deleted."};
    case refusal::older_source:
      return {
          kFailedPrecondition,
          "The store holds a later copy than this source. To start over, delete the store."};
    case refusal::malformed_import:
      return {kInvalidArgument, "The import has a revision, key or lease that no etcd has."};
    case refusal::other_source:
      return {
          kFailedPrecondition,
          "The store is a copy of another etcd: the cluster ids differ. Check the source. If it is "
          "right, as after a restore of etcd, add --replace-source."};
  }
  return {kUnknown, ""};
}

absl::Status refuse_if(bool is_wrong, refusal why) {
  return is_wrong ? error_for(why) : absl::OkStatus();
}

// A nested transaction may have only as many steps as its parent leaves.
absl::Status validate_parts(const proto::Txn& txn, int room) {
  room -= std::max({txn.compare_size(), txn.success_size(), txn.failure_size()});
  absl::Status first = refuse_if(room < 0, refusal::too_many_steps);
  for (const proto::Compare& condition : txn.compare())
    first.Update(refuse_if(condition.key().empty(), refusal::no_key));
  for (const auto* branch : {&txn.success(), &txn.failure()}) {
    for (const proto::Step& step : *branch) {
      if (step.has_request_range()) first.Update(validate(step.request_range()));
      if (step.has_request_put()) first.Update(validate(step.request_put()));
      if (step.has_request_delete_range()) first.Update(validate(step.request_delete_range()));
      if (step.has_request_txn()) first.Update(validate_parts(step.request_txn(), room));
      first.Update(
          refuse_if(step.request_case() == proto::Step::REQUEST_NOT_SET, refusal::missing_key));
    }
  }
  return first;
}

struct planned_write {
  key_range keys;
  bool is_put = false;
  int step = 0;  // the position, in the branch that is being checked, of the step that has it
};

// Whether the key of a put is also written by another step.
bool have_collision(std::span<const planned_write> writes) {
  struct put {
    std::string_view key;
    int step = 0;
    std::size_t next_of_other_step = 0;
  };
  std::vector<put> puts;
  for (const planned_write& each : writes)
    if (each.is_put) puts.push_back({each.keys.begin(), each.step});
  std::ranges::sort(puts, {}, &put::key);
  for (std::size_t next = puts.size(); next > 0; --next) {
    const bool is_same_step = next < puts.size() && puts[next].step == puts[next - 1].step;
    puts[next - 1].next_of_other_step = is_same_step ? puts[next].next_of_other_step : next;
  }
  return std::ranges::any_of(writes, [&puts](const planned_write& each) {
    const std::string_view begin = each.keys.begin();
    const auto first = std::ranges::lower_bound(puts, begin, {}, &put::key);
    if (first == puts.end()) return false;
    if (first->step != each.step) return each.keys.contains(first->key);
    return first->next_of_other_step < puts.size()
           && each.keys.contains(puts[first->next_of_other_step].key);
  });
}

// Appends the writes of both branches. Returns false if two that can happen together collide.
bool collect_writes(const proto::Txn& txn, std::vector<planned_write>& all) {
  for (const auto* branch : {&txn.success(), &txn.failure()}) {
    const std::size_t first = all.size();
    int position = 0;
    for (const proto::Step& step : *branch) {
      const std::size_t own = all.size();
      if (step.has_request_put()) all.push_back({step.request_put().key(), true});
      if (step.has_request_delete_range()) all.push_back({range_of(step.request_delete_range())});
      if (step.has_request_txn() && !collect_writes(step.request_txn(), all)) return false;
      for (planned_write& added : std::span{all}.subspan(own))
        added.step = position;
      ++position;
    }
    if (position > 1 && have_collision(std::span{all}.subspan(first))) return false;
  }
  return true;
}

}  // namespace

absl::Status error_for(refusal why, const std::string& detail) {
  const auto [code, text] = words_for(why);
  return {code, absl::StrCat(text, detail.empty() ? "" : " ", detail)};
}

bool is_error_for(refusal why, const absl::Status& error) {
  const auto [code, text] = words_for(why);
  return error.code() == code && absl::StartsWith(error.message(), text);
}

absl::Status compacted_at(std::int64_t oldest) {
  return error_for(refusal::compacted, absl::StrCat("The oldest one is ", oldest, "."));
}

absl::Status validate(const proto::Range& request) {
  if (request.key().empty()) return error_for(refusal::no_key);
  const bool is_known = proto::Range::Order_IsValid(request.sort_order())
                        && proto::Range::Target_IsValid(request.sort_target());
  return refuse_if(!is_known, refusal::unknown_order);
}

absl::Status validate(const proto::Put& request) {
  if (request.key().empty()) return error_for(refusal::no_key);
  if (request.ignore_value() && !request.value().empty()) return error_for(refusal::needless_value);
  return refuse_if(request.ignore_lease() && request.lease() != 0, refusal::needless_lease);
}

absl::Status validate(const proto::Remove& request) {
  return refuse_if(request.key().empty(), refusal::no_key);
}

absl::Status validate(const proto::Import& request) {
  bool is_sound = request.revision() >= 1 && request.revision() <= restored_index_min;
  std::string_view last_key;
  for (const proto::Entry& each : request.entries()) {
    const bool has_revisions = each.version() > 0 && each.version() <= restored_index_min
                               && each.create_revision() > 0
                               && each.create_revision() <= each.mod_revision()
                               && each.mod_revision() <= request.revision();
    is_sound = is_sound && each.key() > last_key && (each.version() == 0 || has_revisions);
    last_key = each.key();
  }
  std::set<std::int64_t> ids{0};
  for (const proto::Grant& each : request.leases())
    is_sound = is_sound && ids.insert(each.id()).second && each.ttl_ms() <= lease_ms_max;
  return refuse_if(!is_sound, refusal::malformed_import);
}

absl::Status validate(const proto::Txn& request, std::uint32_t steps_max) {
  const auto list_size_max =
      static_cast<int>(steps_max == 0 ? usual_steps_max : std::min(steps_max, highest_steps_max));
  int steps = 0;
  for_each_step(request, [&steps](const proto::Step&) { ++steps; });
  if (steps > std::max(nested_steps_max, 2 * list_size_max))
    return error_for(refusal::too_many_steps);
  if (absl::Status parts = validate_parts(request, list_size_max); !parts.ok()) return parts;
  std::vector<planned_write> writes;
  return refuse_if(steps > 1 && !collect_writes(request, writes), refusal::duplicate_key);
}

// A put may be refused well below the quota, so this leaves room for a usual one.
bool is_full(std::uint64_t data_bytes, std::uint64_t keys, std::uint64_t quota_bytes) noexcept {
  constexpr std::uint64_t put_bytes_max = 4U << 20U;
  const std::uint64_t mean_bytes = keys == 0 ? 0 : data_bytes / keys;
  return data_bytes + std::min(put_bytes_max, std::max(quota_bytes / 20, mean_bytes)) > quota_bytes;
}

bool may_write(const proto::Txn& txn) {
  bool writes = false;
  for_each_step(txn, [&writes](const proto::Step& step) {
    writes = writes || step.has_request_put() || step.has_request_delete_range();
  });
  return writes;
}

used_keys keys_used_by(const proto::Txn& txn) {
  used_keys used;
  const auto add_conditions = [&used](const proto::Txn& of) {
    for (const proto::Compare& condition : of.compare())
      used.read.push_back(range_of(condition));
  };
  add_conditions(txn);
  for_each_step(txn, [&](const proto::Step& step) {
    add_conditions(step.request_txn());
    if (step.has_request_range()) used.read.push_back(range_of(step.request_range()));
    if (step.has_request_put()) used.written.emplace_back(step.request_put().key());
    if (step.has_request_delete_range())
      used.written.push_back(range_of(step.request_delete_range()));
  });
  return used;
}

}  // namespace atomix::resources::store
