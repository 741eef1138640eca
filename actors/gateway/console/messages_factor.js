// The words for the second factor, in English and Chinese.

export const factor_messages = {
  demand_factor: ["Demand a second factor", "要求双重验证"],
  demand_factor_text: [
    "Local administrators without one are logged out. They add one at their next log-in.",
    "未启用双重验证的本地管理员将被登出，并须在下次登录时启用。"],
  factor_is_on: ["Your second factor is on", "双重验证已启用"],
  factor_needed: ["Administrators need a second factor here.", "此处的管理员必须启用双重验证。"],
  factor_off_text: [
    "Each log-in will ask for a code of an app. Your other log-ins end. WebDAV then needs a token.",
    "每次登录都将要求输入应用中的验证码。您的其他登录将结束。此后 WebDAV 需要使用令牌。"],
  factor_on_text: ["It is on. Unused codes for recovery: {n}. To remove it, give a code.",
    "已启用。未使用的恢复码：{n}。如需移除，请输入验证码。"],
  factor_picture: ["QR code with the secret", "包含密钥的二维码"],
  factor_scan: ["Scan the picture with an authenticator app, and type its code.",
    "请用身份验证器应用扫描图片，然后输入其验证码。"],
  factor_secret: ["Secret, if you cannot scan", "密钥（无法扫描时使用）"],
  factor_turn_on: ["Turn on", "启用"],
  recovery_codes: ["Codes for recovery", "恢复码"],
  recovery_codes_text: ["These appear only now. Each works once in place of a code of the app.",
    "这些恢复码仅显示这一次。每个可代替应用的验证码使用一次。"],
  reset_factor: ["Remove the second factor", "移除双重验证"],
  reset_factor_text: ["Do this for a user who has lost the app. Their log-ins end.",
    "适用于丢失了应用的用户。该用户的登录将结束。"],
  waive_factor: ["Demand no second factor", "不再要求双重验证"],
  waive_factor_text: ["Administrators without one may log in again. The others keep theirs.",
    "未启用双重验证的管理员可以再次登录。其他管理员的双重验证保持不变。"],
};
