// SPDX-License-Identifier: Apache-2.0
// The options of a replica from a file. A test compares the names with those of `atomix server`.
#include "actors/config/quantities.hpp"
#include "actors/config/settings_file.hpp"
#include "actors/replica.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_join.h>

#include <map>

namespace atomix {
namespace {

using option_setter = std::function<absl::Status(const std::string& value)>;

template <class T, class Parse>
option_setter parsed_into(T& field, Parse parse) {
  return [&field, parse = std::move(parse)](const std::string& text) {
    const absl::StatusOr<T> value = parse(text);
    if (value.ok()) field = *value;
    return value.status();
  };
}

option_setter text_into(std::string& field) {
  return parsed_into(field, std::identity{});
}

template <class T>
option_setter word_into(T& field, const std::map<std::string, T>& words) {
  return parsed_into(field, [words](const std::string& text) -> absl::StatusOr<T> {
    if (words.contains(text)) return words.at(text);
    const auto name = [](std::string* out, const auto& each) {
      out->append(each.first);
    };
    return absl::InvalidArgumentError(
        "'" + text + "' is none of " + absl::StrJoin(words, ", ", name) + ".");
  });
}

option_setter flag_into(bool& field, bool meaning = true) {
  return parsed_into(field, [meaning](const std::string& text) -> absl::StatusOr<bool> {
    const std::string word = absl::AsciiStrToLower(text);
    bool is_set = word == "on" || word == "enable";
    if (is_set || word == "off" || word == "disable" || absl::SimpleAtob(word, &is_set))
      return is_set == meaning;
    return absl::InvalidArgumentError("'" + text + "' is neither true nor false.");
  });
}

std::map<std::string, option_setter> setters_of(replica_options& o) {
  const auto ignored = [](const std::string&) {
    return absl::OkStatus();
  };
  return {
      {"address", text_into(o.address)},
      {"admin", text_into(o.admin)},
      {"admin-local-page", flag_into(o.admin_local_page)},
      {"backup-count", parsed_into(o.backup_count, parse_count)},
      {"cluster", parsed_into(o.members, split_list)},
      {"cluster-alias", text_into(o.cluster_alias)},
      {"cluster-name", text_into(o.cluster)},
      {"data", text_into(o.directory)},
      {"election-timeout", parsed_into(o.election_timeout, parse_duration)},
      {"etcd-advertise", ignored},
      {"etcd-client-certs", ignored},
      {"etcd-listen", ignored},
      {"etcd-max-request-bytes", ignored},
      {"etcd-max-txn-ops", ignored},
      {"etcd-progress-interval", ignored},
      {"heartbeat", parsed_into(o.heartbeat, parse_duration)},
      {"id", text_into(o.name)},
      {"insecure", flag_into(o.insecure)},
      {"join", parsed_into(o.join, split_list)},
      {"kind",
       word_into(
           o.kind,
           {{"active", member_kind::active},
            {"passive", member_kind::passive},
            {"reserve", member_kind::reserve}})},
      {"listen", text_into(o.listen)},
      {"log-format", ignored},
      {"machine-thread", flag_into(o.machine_thread)},
      {"new-cluster", flag_into(o.new_cluster)},
      {"no-new-cluster", flag_into(o.no_new_cluster)},
      {"no-sync", flag_into(o.sync, false)},
      {"quorum-hint", parsed_into(o.quorum_hint, parse_count)},
      {"replace", text_into(o.replace)},
      {"replace-after", parsed_into(o.replace_after, parse_duration)},
      {"segment-size", parsed_into(o.segment_bytes, parse_size)},
      {"scrub-interval", parsed_into(o.scrub_interval, parse_duration)},
      {"slow-request", parsed_into(o.slow_request, parse_duration)},
      {"storage",
       word_into(o.storage, {{"disk", storage_kind::disk}, {"memory", storage_kind::memory}})},
      {"tls", word_into(o.tls.mode, {{"require", tls_mode::require}, {"allow", tls_mode::allow}})},
      {"tls-ca", text_into(o.tls.ca)},
      {"tls-cert", text_into(o.tls.certificate)},
      {"tls-crl", text_into(o.tls.crl)},
      {"tls-key", text_into(o.tls.key)},
      {"tls-shared-name", text_into(o.tls.shared_name)}};
}

}  // namespace

absl::StatusOr<replica_options> read_replica_options(
    const std::string& path, replica_options defaults) {
  const auto text = read_settings_file(path);
  if (!text.ok()) return text.status();
  const auto setters = setters_of(defaults);
  const auto take = [&setters](const std::string& name, const std::string& value) {
    return setters.contains(name) ? setters.at(name)(value) : absl::NotFoundError(name);
  };
  if (auto ok = for_each_setting(*text, path, take); !ok.ok()) return ok;
  return defaults;
}

}  // namespace atomix
