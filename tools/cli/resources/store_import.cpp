// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/resources/store_import.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

namespace atomix::tools::store_command {

absl::Status imported_keys::add(std::string key, std::string value, lease_id lease) {
  constexpr std::size_t entry_bytes_max = 4U << 20U;
  if (key.empty()) return absl::InvalidArgumentError("a key must not be empty");
  if (key.size() + value.size() >= entry_bytes_max)
    return absl::InvalidArgumentError("key and value together must be below 4 MiB");
  if (lease == 0) entries_.insert_or_assign(entries_.end(), std::move(key), std::move(value));
  if (lease != 0) ++leased_;
  return absl::OkStatus();
}

absl::Status imported_keys::check_is_unused(const store<>& to, const call_arguments& a) const {
  if (entries_.empty()) return absl::OkStatus();
  const auto usage = await(to.usage(consistency::atomic), a.timeout);
  if (absl::IsPermissionDenied(usage.status())) {
    // A principal with a rule for some keys cannot see the rest of the store.
    const auto range = key_range::between(entries_.begin()->first, entries_.rbegin()->first + '\0');
    const auto keys = await(to.count(range), a.timeout);
    if (!keys.ok() || *keys == 0) return keys.status();
  } else if (!usage.ok() || (usage->keys == 0 && usage->history_bytes == 0)) {
    return usage.status();
  }
  return absl::FailedPreconditionError(
      "The store has been written to. Nothing was imported. To put the values of the file over "
      "those of the store, also over newer ones, add --overwrite.");
}

int imported_keys::write(const store<>& to, const call_arguments& a) const {
  constexpr std::uint64_t steps_max = 128;
  constexpr std::size_t txn_bytes_max = 1U << 20U;
  constexpr std::uint64_t keys_between_notes = 100'000;
  std::uint64_t written = 0;
  for (auto next = entries_.begin(); next != entries_.end();) {
    const auto& [key, value] = *next;
    store_txn<> txn = to.txn();
    std::uint64_t steps = 0;
    for (std::size_t bytes = 0; next != entries_.end() && steps < steps_max; ++next, ++steps) {
      bytes += next->first.size() + next->second.size();
      if (steps > 0 && bytes > txn_bytes_max) break;
      txn.put(next->first, next->second);
    }
    // The largest entries fit only into a plain put, not into a transaction.
    const absl::Status done = steps == 1 ? await(to.put(key, value), a.timeout).status()
                                         : await(txn.commit(), a.timeout).status();
    if (!done.ok()) {
      say(absl::Substitute(
          "The import has stopped after $0 of $1 keys. Repeat it with --overwrite.",
          written,
          entries_.size()));
      return show(a, done);
    }
    written += steps;
    if (written % keys_between_notes < steps)
      say(absl::StrCat("imported ", written, " of ", entries_.size(), " keys."));
  }
  if (leased_ != 0)
    say(absl::StrCat("Keys that were left out because they have a lease: ", leased_, "."));
  print_record(a.output, {{"imported", written}});
  return exit_ok;
}

}  // namespace atomix::tools::store_command
