// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/leader_report.hpp"

namespace atomix::server::etcd {

void leader_report::tick(std::uint64_t now_ms) {
  constexpr int unanswered_max = 5;
  const cluster_access& cluster = backend_.cluster();
  if (cluster.dial_member == nullptr || now_ms < next_question_ms_) return;
  next_question_ms_ = now_ms + 1'000;
  const std::vector<cluster_member> members = cluster.members();
  const auto leader = std::ranges::find(members, cluster.leader().name, &cluster_member::name);
  if (leader == members.end() || leader->address.empty()) return;
  if (leader->address != address_ || unanswered_ == unanswered_max) {
    address_ = leader->address;
    unanswered_ = 0;
    link_ = cluster.dial_member(address_);
  }
  if (unanswered_++ > 0) return;
  wire::Request question;
  question.mutable_status();
  link_(question, std::bind_front(&leader_report::take, this));
}

void leader_report::take(const absl::StatusOr<wire::Response>& answer) {
  unanswered_ = 0;
  if (!answer.ok()) return address_.clear();
  const wire::StatusReply& now = answer->status();
  refuses_data_ = !now.refuses_data().empty();
  const bool has_advanced = std::exchange(commit_, now.commit()) != now.commit();
  reports_without_commit_ =
      has_advanced || now.commit() == now.last() ? 0 : reports_without_commit_ + 1;
}

}  // namespace atomix::server::etcd
