// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/encoding.hpp"

#include "server/etcd/errors.hpp"
#include "server/etcd/json_request.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <google/protobuf/util/json_util.h>
#include <nlohmann/json.hpp>

#if GOOGLE_PROTOBUF_VERSION >= 4022000
#include <absl/log/globals.h>
#endif

namespace atomix::server::etcd {
namespace {

constexpr std::size_t prefix_bytes = 5;  // a "compressed" flag, and the size in big-endian order

absl::Status too_large(std::size_t size, std::size_t limit) {
  return absl::ResourceExhaustedError(
      absl::StrCat("grpc: received message larger than max (", size, " vs. ", limit, ")"));
}

}  // namespace

absl::StatusOr<bool> message_reader::read(std::string_view& input, message& into) {
  return encoding_ == encoding::grpc ? read_grpc(input, into) : read_json(input, into);
}

bool message_reader::fill(std::string_view& input, std::size_t size) {
  const std::string_view taken = input.substr(0, size - std::min(size, partial_.size()));
  partial_ += taken;
  input.remove_prefix(taken.size());
  return partial_.size() >= size;
}

absl::StatusOr<bool> message_reader::read_grpc(std::string_view& input, message& into) {
  if (!fill(input, prefix_bytes)) return false;
  if (partial_.front() != 0) return absl::UnimplementedError("grpc: compression is not supported");
  std::size_t size = 0;
  for (std::size_t i = 1; i < prefix_bytes; ++i)
    size = size << 8U | static_cast<unsigned char>(partial_[i]);
  if (size > bytes_max_) return too_large(size, bytes_max_);
  if (!fill(input, prefix_bytes + size)) return false;
  const std::string whole = std::exchange(partial_, {});
  if (into.ParseFromArray(&whole[prefix_bytes], static_cast<int>(size))) return true;
  return absl::InvalidArgumentError("grpc: the request is malformed");
}

void message_reader::follow_json(char next) {
  if (std::exchange(is_escaped_, false)) return;
  if (next == '"') is_in_string_ = !is_in_string_;
  is_escaped_ = is_in_string_ && next == '\\';
  if (!is_in_string_ && next == '{') ++depth_;
  if (!is_in_string_ && next == '}') --depth_;
}

absl::StatusOr<bool> message_reader::read_json(std::string_view& input, message& into) {
  // Files that editors save may begin with a byte order mark.
  if (partial_.empty())
    input.remove_prefix(std::min(input.size(), input.find_first_not_of(" \t\r\n\xef\xbb\xbf")));
  if (input.empty()) return false;
  if (partial_.empty() && input.front() != '{')
    return absl::InvalidArgumentError("a request must be a JSON object");
  std::size_t size = 0;
  while (size < input.size() && (size == 0 || depth_ > 0))
    follow_json(input[size++]);
  if (partial_.size() + size > bytes_max_) return too_large(partial_.size() + size, bytes_max_);
  fill(input, partial_.size() + size);
  if (depth_ > 0) return false;
  absl::Status parsed = parse_json_request(std::exchange(partial_, {}), into);
  if (!parsed.ok()) return parsed;
  return true;
}

std::string grpc_prefix(std::size_t size) {
  std::string bytes(prefix_bytes, '\0');
  for (std::size_t i = prefix_bytes - 1; i > 0; --i, size >>= 8U)
    bytes[i] = static_cast<char>(size);
  return bytes;
}

std::string json_of(const message& any) {
  google::protobuf::util::JsonPrintOptions options;
  options.preserve_proto_field_names = true;
  std::string text;
  static_cast<void>(MessageToJsonString(any, &text, options));
  return text;
}

std::string encode_response(const message& response, encoding as, bool is_in_stream) {
  if (as == encoding::json && !is_in_stream) return json_of(response);
  if (as == encoding::json) return absl::StrCat(R"({"result":)", json_of(response), "}\n");
  std::string bytes(prefix_bytes, '\0');
  static_cast<void>(response.AppendToString(&bytes));
  bytes.replace(0, prefix_bytes, grpc_prefix(bytes.size() - prefix_bytes));
  return bytes;
}

std::string json_error(const absl::Status& error, bool is_in_stream) {
  const std::string text = nlohmann::json(std::string{error.message()})
                               .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  const std::string common = absl::StrCat(R"("code":)", error.raw_code(), R"(,"message":)", text);
  if (!is_in_stream) return absl::StrCat(R"({"error":)", text, ",", common, "}");
  return absl::StrCat(
      R"({"error":{"grpc_code":)",
      error.raw_code(),
      R"(,"http_code":)",
      http_status_of(error.code()),
      R"(,"http_status":")",
      http_phrase_of(error.code()),
      "\",",
      common,
      "}}\n");
}

void silence_protobuf() {
#if GOOGLE_PROTOBUF_VERSION < 4022000
  google::protobuf::SetLogHandler(nullptr);
#else
  absl::SetMinLogLevel(absl::LogSeverityAtLeast::kFatal);
#endif
}

}  // namespace atomix::server::etcd
