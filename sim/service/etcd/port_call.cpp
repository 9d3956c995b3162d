// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/port_call.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <google/protobuf/util/json_util.h>
#include <nlohmann/json.hpp>

#include <array>

namespace atomix::simulated_etcd {
namespace {

constexpr std::size_t grpc_prefix_bytes = 5;
constexpr std::string_view result_start = R"({"result":)";

// The HTTP status for each gRPC code, as the JSON gateway maps them.
constexpr std::array http_statuses{
    200, 408, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401};

absl::Status malformed_output(const std::string& what) {
  return absl::DataLossError("the port has sent " + what);
}

std::string percent_decoded(std::string text) {
  for (auto at = text.find('%'); at != std::string::npos; at = text.find('%', at + 1))
    text.replace(at, 3, 1, static_cast<char>(std::stoi(text.substr(at + 1, 2), nullptr, 16)));
  return text;
}

}  // namespace

std::string port_call::path() {
  if (!terms_.is_json || method_.json_path == nullptr) return method_.grpc_path;
  constexpr std::array versions{"/v3/", "/v3/", "/v3beta/", "/v3alpha/"};
  return absl::StrCat(versions.at(noise_.below(versions.size())), method_.json_path);
}

void port_call::open(
    server::http::service& port, server::http::caller& from, std::function<void()> on_output) {
  server::http::request_head head{!terms_.is_json || noise_.chance(1, 2)};
  head.add(":method", terms_.is_get ? "GET" : "POST");
  head.add(":path", path());
  head.add("content-type", terms_.is_json ? "application/json" : "application/grpc");
  if (terms_.requires_leader)
    head.add(terms_.is_json ? "grpc-metadata-hasleader" : "hasleader", "true");
  if (const auto ms = terms_.timeout_ms) {
    const std::array forms{
        absl::StrCat(*ms, "m"),
        absl::StrCat(*ms, "000u"),
        *ms % 1'000 == 0 ? absl::StrCat(*ms / 1'000, "S") : absl::StrCat(*ms, "m")};
    head.add("grpc-timeout", forms.at(noise_.below(forms.size())));
  }
  if (!terms_.token.empty()) {
    const bool has_scheme = terms_.is_json && noise_.chance(1, 2);
    head.add(
        terms_.is_json ? "authorization" : "token", (has_scheme ? "Bearer " : "") + terms_.token);
  }
  if (terms_.is_from_browser) head.add("origin", "http://page");
  exchange_ = port.open(from, head, std::move(on_output));
}

void port_call::send(const google::protobuf::Message& request) {
  if (!terms_.is_json) {
    std::string bytes = std::string(grpc_prefix_bytes, '\0') + request.SerializeAsString();
    for (std::size_t i = 1; i < grpc_prefix_bytes; ++i)
      bytes[i] = static_cast<char>((bytes.size() - grpc_prefix_bytes) >> (8 * (4 - i)));
    return send_bytes(bytes);
  }
  google::protobuf::util::JsonPrintOptions options;
  options.preserve_proto_field_names = noise_.chance(1, 2);
  options.always_print_enums_as_ints = noise_.chance(1, 2);
  std::string text;
  static_cast<void>(MessageToJsonString(request, &text, options));
  // An unknown field is ignored.
  if (text.size() > 2 && noise_.chance(1, 4)) text.insert(1, R"("unknown":{"a":"}\"{"},)");
  send_bytes(noise_.chance(1, 2) ? text : "\n" + text);
}

void port_call::send_bytes(std::string_view bytes) {
  while (!bytes.empty() && !is_closed()) {
    const std::size_t size = noise_.chance(2, 3) ? bytes.size() : noise_.between(1, bytes.size());
    exchange_->add_input(bytes.substr(0, size));
    bytes.remove_prefix(size);
  }
}

void port_call::end_input() {
  if (!is_closed()) exchange_->end_input();
}

void port_call::receive() {
  while (!is_closed() && !exchange_->output().empty()) {
    const std::string_view bytes = exchange_->output();
    const std::size_t size = noise_.chance(2, 3) ? bytes.size() : noise_.between(1, bytes.size());
    body_ += bytes.substr(0, size);
    exchange_->consume_output(size);
  }
}

absl::StatusOr<bool> port_call::next(google::protobuf::Message& into) {
  if (is_closed() || body_.empty()) return false;
  into.Clear();
  if (!terms_.is_json) {
    std::size_t size = 0;
    for (std::size_t i = 1; i < std::min(grpc_prefix_bytes, body_.size()); ++i)
      size = size << 8U | static_cast<unsigned char>(body_[i]);
    const bool is_whole = body_[0] == 0 && body_.size() >= grpc_prefix_bytes + size;
    if (!is_whole || !into.ParseFromString(body_.substr(grpc_prefix_bytes, size)))
      return malformed_output("a broken message of gRPC");
    body_.erase(0, grpc_prefix_bytes + size);
    return true;
  }
  if (method_.streams ? !body_.starts_with(result_start) : http_status() != 200) return false;
  std::string text = method_.streams ? body_.substr(0, body_.find("}\n")) : body_;
  body_.erase(0, text.size() + 2);
  if (method_.streams) text.erase(0, result_start.size());
  // Clients of the gateway know the names of fields only as the .proto files have them.
  const bool has_other_names = text.contains("Revision\"");
  if (has_other_names || !google::protobuf::util::JsonStringToMessage(text, &into).ok())
    return malformed_output("the JSON " + text);
  return true;
}

absl::Status port_call::end() const {
  if (terms_.is_json) return end_in_json();
  int code = -1;
  std::string text;
  for (const auto& [name, value] : exchange_->trailers()) {
    if (name == "grpc-status" && !absl::SimpleAtoi(value, &code)) code = -1;
    if (name == "grpc-message") text = percent_decoded(value);
  }
  if (code < 0 || http_status() != 200) return malformed_output("no status of gRPC");
  return {static_cast<absl::StatusCode>(code), text};
}

absl::Status port_call::end_in_json() const {
  if (body_.empty()) return absl::OkStatus();
  const auto whole = nlohmann::json::parse(body_, nullptr, false);
  if (!whole.is_object() || !whole.contains("error")) return malformed_output("the error " + body_);
  const bool is_nested = whole.at("error").is_object();
  const nlohmann::json& error = is_nested ? whole.at("error") : whole;
  const auto code = error.value("code", std::size_t{0});
  const int status = is_nested ? error.value("http_code", 0) : http_status();
  if (code == 0 || code >= http_statuses.size() || is_nested != method_.streams
      || status != (terms_.is_get ? 405 : http_statuses.at(code)))
    return malformed_output(absl::StrCat("the status ", status, " with ", body_));
  return {static_cast<absl::StatusCode>(code), error.value("message", std::string{})};
}

}  // namespace atomix::simulated_etcd
