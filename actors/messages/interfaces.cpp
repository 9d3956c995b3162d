// SPDX-License-Identifier: Apache-2.0
#include "actors/messages/interfaces.hpp"

ATOMIX_REPLICA_MESSAGES(ATOMIX_DEFINE_MESSAGE)
