// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/bench/store_load.hpp"

#include "resources/store/store.hpp"

#include <absl/strings/str_format.h>

#include <future>

namespace atomix::tools {
namespace {

absl::Status start_watches(const store<>& of, std::uint64_t count, std::vector<store_watch>& into) {
  for (std::uint64_t i = 0; i < count; ++i) {
    into.push_back(
        of.watch(key_range::prefix(absl::StrFormat("watched/%d/", i)), [](const auto&) {}));
  }
  absl::Status all;
  for (const store_watch& each : into)
    all.Update(each.ready().get().status());
  return all;
}

absl::Status fill_store(const store<>& to, std::uint64_t count) {
  absl::Status all;
  for (std::uint64_t i = 0; i < count && all.ok();) {
    store_txn<> txn = to.txn();
    for (const std::uint64_t end = std::min(count, i + 128); i < end; ++i)
      txn.put(absl::StrFormat("listed/%08d", i), "value");
    all = txn.commit().get().status();
  }
  return all;
}

absl::Status list_all(const store<>& from, std::uint64_t count) {
  const auto found = from.range(key_range::prefix("listed/")).get();
  if (!found.ok() || found->entries.size() >= count) return found.status();
  return absl::DataLossError("The list lacks keys.");
}

}  // namespace

absl::Status measure_store(
    const std::vector<client>& writers,
    const client& other,
    load_options load,
    const store_load_options& options,
    const std::function<void(const char* name, const load_result&)>& report) {
  const auto measure = [&](const char* name) {
    const auto result = run_load(writers, load);
    if (result.ok()) report(name, *result);
    return result.status();
  };
  load.write = map_command::bench_write;
  absl::Status all = measure("map_set");
  load.write = store_command::bench_write;
  if (all.ok()) all = measure("put");

  const auto keys = other.get<store<>>("bench store");
  std::vector<store_watch> watches;
  if (all.ok()) all = start_watches(keys, options.watchers, watches);
  if (all.ok()) all = measure("put_with_watchers");
  for (const store_watch& each : std::exchange(watches, {}))
    if (each.ended().is_ready()) all.Update(each.ended().get());

  if (all.ok()) all = fill_store(keys, options.listed_keys);
  if (!all.ok()) return all;
  auto writing = std::async(std::launch::async, measure, "put_with_lists");
  while (all.ok() && writing.wait_for(std::chrono::seconds{0}) != std::future_status::ready)
    all = list_all(keys, options.listed_keys);
  all.Update(writing.get());
  return all;
}

}  // namespace atomix::tools
