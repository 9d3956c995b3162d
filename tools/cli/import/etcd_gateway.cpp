// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/import/etcd_gateway.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <httplib.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace atomix::tools::etcd_import {
namespace {

const char* reason_for(httplib::Error error) {
  if (error == httplib::Error::Connection || error == httplib::Error::ConnectionTimeout)
    return "it accepts no connection";
  if (error == httplib::Error::SSLServerVerification || error == httplib::Error::SSLLoadingCerts)
    return "its certificate is not accepted. Check --etcd-ca, and the host in the URL";
  return "it does not answer. Check http:// or https://, and whether it needs --etcd-cert and "
         "--etcd-key";
}

}  // namespace

std::string complaint_about(const etcd_address& address) {
  if (absl::StrContains(address.url, "://") && !address.url.starts_with("http://")
      && !address.url.starts_with("https://"))
    return "--from-etcd: the URL must begin with http:// or https://.";
  if (absl::StrContains(address.url, ",")) return "--from-etcd: give the URL of one member.";
  for (const std::string& file : {address.ca, address.certificate, address.key}) {
    if (!file.empty() && ::access(file.c_str(), R_OK) != 0)
      return absl::StrCat("'", file, "' cannot be read: ", std::strerror(errno), ".");
  }
  return {};
}

etcd_gateway::etcd_gateway(etcd_address address)
    : address_(std::move(address)),
      client_(
          std::make_unique<httplib::Client>(
              std::string{absl::StripSuffix(address_.url, "/")},
              address_.certificate,
              address_.key)) {
  if (!client_->is_valid())
    throw std::runtime_error{"the URL, --etcd-cert or --etcd-key cannot be used"};
  if (!address_.ca.empty()) client_->set_ca_cert_path(address_.ca);
  client_->set_connection_timeout(std::chrono::seconds{10});
  client_->set_read_timeout(std::chrono::minutes{1});
  client_->set_keep_alive(true);
  client_->set_tcp_nodelay(true);
  if (!address_.user.empty()) log_in();
}

etcd_gateway::~etcd_gateway() = default;

// A token may expire during a long import.
nlohmann::json etcd_gateway::call(const std::string& method, const nlohmann::json& request) {
  const answer first = post(method, request);
  if (first.status != 401 || address_.user.empty()) return content_of(first);
  log_in();
  return content_of(post(method, request));
}

void etcd_gateway::log_in() {
  client_->set_default_headers({});
  const answer got =
      post("auth/authenticate", {{"name", address_.user}, {"password", address_.password}});
  if (absl::StrContains(got.body, "authentication is not enabled")) return;
  client_->set_default_headers({{"Authorization", content_of(got).value("token", "")}});
}

// etcd sends trailers after an error. Older versions of the library fail at those, but have the
// body.
etcd_gateway::answer etcd_gateway::post(const std::string& method, const nlohmann::json& request) {
  httplib::Request sent;
  sent.method = "POST";
  sent.path = "/v3/" + method;
  sent.body = request.dump();
  sent.set_header("Content-Type", "application/json");
  httplib::Response got;
  httplib::Error error = httplib::Error::Success;
  if (!client_->send(sent, got, error) && got.status < 400)
    throw std::runtime_error{has_answered_ ? "it has stopped answering" : reason_for(error)};
  has_answered_ = true;
  return {got.status, std::move(got.body)};
}

nlohmann::json etcd_gateway::content_of(const answer& received) {
  constexpr std::size_t error_bytes_max = 300;
  constexpr std::pair<const char*, const char*> reasons[] = {
      {"user name is empty", "it needs a login. Give --etcd-user"},
      {"authentication failed", "the name or the password of --etcd-user is wrong"},
      {"permission denied", "the user may not read all keys. Give --etcd-user one that may"},
      {"CommonName of client",
       "with authentication on, its gateway takes no certificate that has a name. Import a file of "
       "`etcdctl snapshot save` instead"},
      {"has been compacted", "a compaction has overtaken the copy"}};
  if (received.status == 200) {
    nlohmann::json content = nlohmann::json::parse(received.body, nullptr, false);
    if (content.is_object() && content.contains("header")) return content;
    throw std::runtime_error{"its answer is not one of etcd"};
  }
  for (const auto& [part, reason] : reasons)
    if (absl::StrContains(received.body, part)) throw std::runtime_error{reason};
  if (received.status == 404) {
    throw std::runtime_error{
        "it has no JSON gateway there. Use its client port, and --enable-grpc-gateway"};
  }
  throw std::runtime_error{
      absl::StrCat("it answers ", received.status, " ", received.body.substr(0, error_bytes_max))};
}

}  // namespace atomix::tools::etcd_import
