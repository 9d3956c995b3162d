// SPDX-License-Identifier: Apache-2.0
#include "net/byte_stream.hpp"
#include "net/frame.hpp"
#include "net/wire.pb.h"

#include <utility>

namespace atomix::net {
namespace {

class detecting_stream final : public byte_stream {
 public:
  explicit detecting_stream(std::shared_ptr<const tls_credentials> own) : own_(std::move(own)) {}

  absl::Status decode(std::string_view& bytes, std::string& scratch) override {
    if (is_decided_) return inner_->decode(bytes, scratch);
    if (!first_bytes_.empty() || bytes.size() < tls_mark_bytes) bytes = first_bytes_.append(bytes);
    absl::Status status =
        bytes.size() < tls_mark_bytes ? absl::OkStatus() : decide(looks_like_tls(bytes));
    if (is_decided_) return inner_->decode(bytes, scratch);
    bytes = {};
    return status;
  }
  void encode(std::string& frames, std::string& output) override {
    inner_->encode(refusal_.empty() ? frames : refusal_, output);
  }
  [[nodiscard]] bool has_output() const override {
    return !refusal_.empty() || inner_->has_output();
  }
  [[nodiscard]] bool is_established() const override {
    return is_decided_ && inner_->is_established();
  }
  [[nodiscard]] const SSL* tls() const override { return inner_->tls(); }

 private:
  absl::Status decide(bool is_tls) {
    if (is_tls && !own_) {
      refuse("this server does not use TLS");
      return absl::InvalidArgumentError(
          "The other side speaks TLS, and this process has no certificate (--tls-cert).");
    }
    if (!is_tls && own_ && own_->mode() == tls_mode::require) {
      refuse("this server requires TLS: give --tls-cert, --tls-key and --tls-ca");
      return absl::UnauthenticatedError("it does not use TLS, which is required here.");
    }
    if (is_tls) inner_ = tls_from_client(*own_);
    is_decided_ = true;
    return absl::OkStatus();
  }

  // Sends the refusal without TLS, so that programs without TLS understand it.
  void refuse(const char* why) {
    wire::Refusal refusal;
    refusal.set_code(static_cast<std::uint32_t>(absl::StatusCode::kFailedPrecondition));
    refusal.set_message(why);
    append_frame(refusal_, frame_type::refusal, refusal.SerializeAsString());
  }

  const std::shared_ptr<const tls_credentials> own_;
  std::unique_ptr<byte_stream> inner_ = std::make_unique<byte_stream>();
  std::string first_bytes_;  // kept if they came in pieces
  std::string refusal_;
  bool is_decided_ = false;
};

}  // namespace

std::unique_ptr<byte_stream> accepted_stream(std::shared_ptr<const tls_credentials> own) {
  return std::make_unique<detecting_stream>(std::move(own));
}

}  // namespace atomix::net
