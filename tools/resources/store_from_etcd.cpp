// SPDX-License-Identifier: Apache-2.0
// Reads all keys of a running etcd, at one revision, through its JSON gateway.
#include <absl/strings/escaping.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <httplib.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "tools/resources/store_import.hpp"

namespace atomix::tools::store_command {
namespace {

const char* reason_for(httplib::Error error) {
  if (error == httplib::Error::Connection || error == httplib::Error::ConnectionTimeout)
    return "it accepts no connection";
  if (error == httplib::Error::SSLServerVerification || error == httplib::Error::SSLLoadingCerts)
    return "its certificate is not accepted. Check --etcd-ca, and the host in the URL";
  return "it does not answer. Check http:// or https://, and whether it needs --etcd-cert and "
         "--etcd-key";
}

// These functions throw an error that says what is wrong.

std::string bytes_in(const nlohmann::json& entry, const char* name) {
  std::string bytes;
  if (!absl::Base64Unescape(entry.value(name, ""), &bytes))
    throw std::runtime_error{"its answer is malformed"};
  return bytes;
}

nlohmann::json read_page(httplib::Client& from, const std::string& first, store_revision revision) {
  constexpr std::size_t error_bytes_max = 300;
  const nlohmann::json request{
      {"key", absl::Base64Escape(first)},
      {"range_end", "AA=="},
      {"limit", 1'000},
      {"revision", std::to_string(revision)}};
  const httplib::Result answer = from.Post("/v3/kv/range", request.dump(), "application/json");
  if (!answer) throw std::runtime_error{reason_for(answer.error())};
  if (answer->status == 404) {
    throw std::runtime_error{
        "it has no JSON gateway there. Use its client port, and --enable-grpc-gateway"};
  }
  if (answer->status != 200) {
    throw std::runtime_error{
        absl::StrCat("it answers ", answer->status, " ", answer->body.substr(0, error_bytes_max))};
  }
  return nlohmann::json::parse(answer->body);
}

store_revision read_all(const etcd_source& source, imported_keys& into) {
  const std::string url{absl::StripSuffix(source.url, "/")};
  httplib::Client from{url, source.certificate, source.key};
  if (!from.is_valid())
    throw std::runtime_error{"the URL, --etcd-cert or --etcd-key cannot be used"};
  if (!source.ca.empty()) from.set_ca_cert_path(source.ca);
  from.set_connection_timeout(std::chrono::seconds{10});
  from.set_read_timeout(std::chrono::minutes{1});
  store_revision revision = 0;
  std::string next(1, '\0');
  for (std::uint64_t pages = 1;; ++pages) {
    const nlohmann::json page = read_page(from, next, revision);
    if (revision == 0) revision = std::stoll(page.at("header").at("revision").get<std::string>());
    for (const nlohmann::json& each : page.value("kvs", nlohmann::json::array())) {
      const absl::Status added =
          into.add(bytes_in(each, "key"), bytes_in(each, "value"), each.contains("lease") ? 1 : 0);
      if (!added.ok()) throw std::runtime_error{std::string{added.message()}};
      next = bytes_in(each, "key") + '\0';
    }
    if (!page.value("more", false) || !page.contains("kvs")) return revision;
    if (pages % 100 == 0) say(absl::StrCat("read ", pages, "000 keys."));
  }
}

}  // namespace

std::string complaint_about(const etcd_source& source) {
  if (absl::StrContains(source.url, "://") && !source.url.starts_with("http://")
      && !source.url.starts_with("https://"))
    return "--from-etcd: the URL must begin with http:// or https://.";
  for (const std::string& file : {source.ca, source.certificate, source.key}) {
    if (!file.empty() && ::access(file.c_str(), R_OK) != 0)
      return absl::StrCat("'", file, "' cannot be read: ", std::strerror(errno), ".");
  }
  return {};
}

absl::StatusOr<store_revision> read_from_etcd(const etcd_source& source, imported_keys& into) {
  try {
    return read_all(source, into);
  } catch (const std::exception& e) {
    return absl::UnavailableError(
        absl::StrCat(
            "etcd at ", source.url, " cannot be read: ", e.what(), ". Nothing was imported."));
  }
}

}  // namespace atomix::tools::store_command
