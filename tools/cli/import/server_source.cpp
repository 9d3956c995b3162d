// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/import/server_source.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <optional>

namespace atomix::tools::etcd_import {
namespace {

using nlohmann::json;

const std::string& lowest_key() {
  static const std::string key(1, '\0');
  return key;
}

// The readers of JSON and the private functions of the source throw, as the gateway does.

void expect(bool is_well_formed) {
  if (!is_well_formed) throw std::runtime_error{"its answer is malformed"};
}

std::string bytes_in(const json& object, const char* name) {
  std::string bytes;
  expect(absl::Base64Unescape(object.value(name, ""), &bytes));
  return bytes;
}

std::int64_t number_in(const json& object, const char* name) {
  std::int64_t number = 0;
  expect(absl::SimpleAtoi(object.value(name, "0"), &number));
  return number;
}

kv::Entry entry_in(const json& object) {
  kv::Entry entry;
  entry.set_key(bytes_in(object, "key"));
  entry.set_value(bytes_in(object, "value"));
  entry.set_create_revision(number_in(object, "create_revision"));
  entry.set_mod_revision(number_in(object, "mod_revision"));
  entry.set_version(number_in(object, "version"));
  entry.set_lease(number_in(object, "lease"));
  expect(entry.version() > 0);
  return entry;
}

json range_from(const std::string& first, std::int64_t revision) {
  return {
      {"key", absl::Base64Escape(first)},
      {"range_end", absl::Base64Escape(lowest_key())},
      {"revision", std::to_string(revision)}};
}

template <class Read>
auto guarded(const std::string& url, Read read) -> absl::StatusOr<decltype(read())> {
  try {
    return read();
  } catch (const std::exception& e) {
    return absl::UnavailableError(
        absl::StrCat("etcd at ", url, " cannot be read: ", e.what(), "."));
  }
}

// etcd holds a page several times while it encodes it, so the pages follow the size of the values.
class server_source final : public etcd_source {
 public:
  explicit server_source(const etcd_address& address) : url_(address.url), gateway_(address) {
    const json all = count();
    revision_ = number_in(all.at("header"), "revision");
    expect(absl::SimpleAtoi(all.at("header").value("cluster_id", "0"), &cluster_id_));
    key_count_ = static_cast<std::uint64_t>(number_in(all, "count"));
    lease_ids_ = read_lease_ids();
  }

  [[nodiscard]] std::uint64_t cluster_id() const override { return cluster_id_; }
  [[nodiscard]] std::int64_t revision() const override { return revision_; }
  [[nodiscard]] std::uint64_t key_count() const override { return key_count_; }
  [[nodiscard]] const std::vector<std::int64_t>& lease_ids() const override { return lease_ids_; }
  absl::StatusOr<std::int64_t> seconds_of(std::int64_t lease) override {
    return guarded(url_, [&] {
      return number_in(
          gateway_.call("lease/timetolive", {{"ID", std::to_string(lease)}}), "grantedTTL");
    });
  }

  absl::StatusOr<entry_list> next_page() override {
    return guarded(url_, [this] { return read_page(); });
  }

  std::string warning() override {
    const auto now = guarded(url_, [this] { return number_in(count().at("header"), "revision"); });
    const auto leases = guarded(url_, [this] { return read_lease_ids(); });
    if (!now.ok() || !leases.ok()) return "etcd does not say whether it has changed meanwhile.";
    if (*now == revision_ && std::ranges::includes(lease_ids_, *leases)) return {};
    return absl::Substitute(
        "etcd has changed during the copy, and is at revision $0. Stop its writers, and repeat the "
        "import with --catch-up.",
        *now);
  }

 private:
  json count() {
    json request = range_from(lowest_key(), 0);
    request["count_only"] = true;
    return gateway_.call("kv/range", request);
  }

  std::vector<std::int64_t> read_lease_ids() {
    std::vector<std::int64_t> ids;
    for (const json& each : gateway_.call("lease/leases", json::object()).value("leases", json{}))
      ids.push_back(number_in(each, "ID"));
    std::ranges::sort(ids);
    return ids;
  }

  entry_list read_page() {
    if (!next_) return {};
    json request = range_from(*next_, revision_);
    request["limit"] = limit_;
    json answer = gateway_.call("kv/range", request);
    entry_list page;
    std::uint64_t bytes = 1;
    for (const json& each : answer["kvs"]) {
      page.push_back(entry_in(each));
      expect(page.back().key() >= *next_);
      next_ = page.back().key() + '\0';
      bytes += page.back().ByteSizeLong();
    }
    if (page.empty() || !answer.value("more", false)) next_.reset();
    const std::uint64_t highest = std::min(page_keys_max, 2 * limit_);
    limit_ = std::clamp<std::uint64_t>(limit_ * page_bytes / bytes, 1, highest);
    return page;
  }

  const std::string url_;
  etcd_gateway gateway_;
  std::uint64_t cluster_id_ = 0;
  std::int64_t revision_ = 0;
  std::uint64_t key_count_ = 0;
  std::vector<std::int64_t> lease_ids_;             // in order
  std::optional<std::string> next_ = lowest_key();  // absent after the last page
  std::uint64_t limit_ = 4;
};

}  // namespace

absl::StatusOr<std::unique_ptr<etcd_source>> open_server(const etcd_address& address) {
  return guarded(address.url, [&address]() -> std::unique_ptr<etcd_source> {
    return std::make_unique<server_source>(address);
  });
}

}  // namespace atomix::tools::etcd_import
